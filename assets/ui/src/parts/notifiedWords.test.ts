import i18next from "i18next";
import { describe, expect, it } from "vitest";
import type { NotifiedLine, NotifiedReceiver } from "../api/types";
import { notifiedWords } from "./notifiedWords";

const receiver = (title: string, more: Partial<NotifiedReceiver> = {}): NotifiedReceiver => ({
  receiver: title.toLowerCase(),
  title,
  channels: ["Chat"],
  within: [],
  except: [],
  steps: [],
  ...more,
});

function words(change: Partial<NotifiedLine>): string {
  const line = {
    projects: ["shop"],
    severities: ["critical"],
    matchers: [],
    before: [],
    after: [],
    ...change,
  };
  const { which, before, after, lost } = notifiedWords(i18next.t, "en", line);
  return `${which}: ${before} → ${after}${lost ? " !" : ""}`;
}

describe("who is notified before and after a change", () => {
  it("names severities, projects and both sides", () => {
    const [before, after] = [[receiver("On call")], [receiver("Team Retail")]];
    expect(words({ before, after })).toBe("Critical (shop): On call → Team Retail");
    const severities = ["critical", "warning", "info"];
    expect(words({ before, after, severities, projects: ["", "till"] })).toBe(
      "All alerts (no project, till): On call → Team Retail",
    );
  });

  it("says of whom nobody thinks any more", () => {
    expect(words({ before: [receiver("On call")], severities: ["page"] })).toBe(
      "page (shop): On call → nobody !",
    );
  });

  it("names channels and hours only where they tell the sides apart", () => {
    const before = [receiver("On call")];
    const after = [receiver("On call", { channels: ["Chat", "Mail"], within: ["office hours"] })];
    expect(words({ before, after })).toBe(
      "Critical (shop): On call (Chat) → On call (Chat, Mail; only within office hours)",
    );
  });

  it("names a new step, and no channels that stay", () => {
    const after = [receiver("Ops", { steps: [{ after: "10m", title: "Ann" }] })];
    expect(words({ before: [receiver("Ops")], after })).toContain(
      "Ops → Ops (after 10 minutes without acknowledgement, Ann)",
    );
  });

  it("counts the projects that are too many to name", () => {
    const projects = Array.from({ length: 9 }, (_, at) => `p${at}`);
    expect(words({ projects, before: [receiver("A")], after: [receiver("B")] })).toContain("p4, and 4 more)");
  });
});

import { describe, expect, it } from "vitest";
import type { Objects } from "../../api/objects";
import { emptyLine, emptyStep, policyDocument, policyDraft, policyFaults } from "./policy";

const existing = {
  kind: "policy",
  name: "night",
  labels: { a: "b" },
  revision: "7",
  spec: {
    title: "Night",
    order: 10,
    projects: ["shop"],
    receiver: "day",
    lines: [
      {
        severities: ["critical"],
        receiver: "on-call",
        mute_time_intervals: ["holiday"],
        group_wait: "7s",
        steps: [
          { after: "10m", receiver: "lead" },
          { after: "20m", rotation: "nights" },
        ],
      },
    ],
    repeat_interval: "1h",
  },
} as unknown as Objects["policy"];

describe("a policy in its form", () => {
  it("comes out as it went in, what the form does not show included", () => {
    const { labels, spec } = policyDocument(policyDraft(existing, undefined), existing);
    expect(labels).toEqual({ a: "b" });
    expect(spec).toEqual(existing.spec);
  });

  it("of one project comes before the policies that the project inherits", () => {
    const draft = { ...policyDraft(undefined, "shop"), name: "shop", receiver: "team" };
    expect(policyDocument(draft, undefined).spec).toEqual({
      projects: ["shop"],
      receiver: "team",
      order: 50,
    });
  });

  it("has a receiver in every line, and matchers that can be read", () => {
    const draft = { ...policyDraft(undefined, undefined), name: "Bad Name" };
    expect(policyFaults(draft)).toMatchObject({ name: "name", receiver: "required" });
    const lines = [{ ...emptyLine(), receiver: "x", matchers: ["nonsense"] }];
    expect(policyFaults({ ...draft, lines }).lines).toBe("matcher");
    expect(policyFaults({ ...draft, lines: [emptyLine()] }).lines).toBe("required");
    const line = (after: string, receiver: string) => [
      { ...emptyLine(), receiver: "x", steps: [{ ...emptyStep(), after, receiver }] },
    ];
    expect(policyFaults({ ...draft, lines: line("10m", "") }).lines).toBe("required");
    expect(policyFaults({ ...draft, lines: line("soon", "lead") }).lines).toBe("duration");
    expect(policyFaults({ ...draft, lines: line("10m", "lead") }).lines).toBeUndefined();
  });
});

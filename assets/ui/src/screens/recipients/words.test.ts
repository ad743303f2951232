import i18next from "i18next";
import { expect, it } from "vitest";
import type { RecipientRoute } from "../../api/recipients";
import { effectOf, routeWords } from "./words";

const route = (title: string, more: Partial<RecipientRoute>): RecipientRoute => ({
  title,
  origin: "policy",
  origin_title: "",
  steps: [],
  severities: [],
  partial: false,
  timed: false,
  earlier: false,
  continues: false,
  unreachable: false,
  ...more,
});
const critical = route("NOC", { severities: ["critical"], origin_title: "Site", earlier: true });

it("names conditions, steps and origins", () => {
  const project = route("Ann", { origin: "project", steps: [{ after: "10m", title: "Bo" }] });
  expect(routeWords(i18next.t, [critical, project])).toEqual([
    "Critical: NOC (by the policy Site)",
    "Other alerts: Ann; after 10 minutes without acknowledgement, Bo (as the project)",
  ]);
});

it("says what comes before a choice, and what it replaces", () => {
  const [log, later, all] = [
    route("Log", { earlier: true, continues: true }),
    route("Ops", {}),
    route("All", { earlier: true }),
  ];
  expect(effectOf([critical, log, later])).toEqual({
    overridden: [],
    except: [critical],
    also: [log],
    replaced: [later],
  });
  expect(effectOf([critical, all])).toMatchObject({ overridden: [critical, all], except: [] });
});

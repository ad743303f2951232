/** What the threshold dialog holds, and the objects that it saves. */
import type { Declared } from "../../api/changes";
import type { MonitorCheck, MonitorRef } from "../../api/thresholds";
import type { Labels } from "../../api/types";
import { parseMatcher, writeMatcher } from "../../parts/matchers";
import { toRule, toShown } from "./wording";

export interface Draft {
  /** In the terms of the check's sentence. */
  value: string;
  never: boolean;
  matchers: string[];
}

/** Labels by which the exporters of the packs name a part of a monitor. */
const PARTS = ["mountpoint", "ifName", "datname", "groupname", "name", "proxy", "queue"];

const equal = (name: string, value: string) => writeMatcher({ name, op: "=", value });
const sorted = (texts: string[]) => texts.toSorted().join("\n");

export function draftOf(check: MonitorCheck, labels: Labels = {}): Draft {
  const parts = check.wording?.part ? [check.wording.part] : PARTS;
  const matchers = parts.flatMap((name) => (labels[name] ? [equal(name, labels[name])] : []));
  const own = check.thresholds.find((threshold) => sorted(threshold.matchers) === sorted(matchers));
  const value = (own ?? check).value ?? undefined;
  const number = value ?? check.default;
  return {
    value: number == null ? "" : String(toShown(check, number)),
    never: value === undefined,
    matchers,
  };
}

/** The part that these matchers select, such as a mount point, if they do only that. */
export function partOf({ wording }: MonitorCheck, matchers: readonly string[]): string | undefined {
  const matcher = matchers.length === 1 ? parseMatcher(matchers[0] ?? "") : undefined;
  return matcher && matcher.name === wording?.part && matcher.op === "=" ? matcher.value : undefined;
}

/** In the terms of the rule. */
export function ruleNumberOf(check: MonitorCheck, draft: Draft): number | undefined {
  const shown = numberOf(draft);
  return shown === undefined ? undefined : toRule(check, shown);
}

/** Takes a decimal comma, too. */
export function numberOf({ value }: Draft): number | undefined {
  const number = Number(value.replace(/^(-?\d+),(\d{1,2})$/, "$1.$2"));
  return value.trim() === "" || !Number.isFinite(number) ? undefined : number;
}

/** The same selection always gets the same name, so that saving again replaces the threshold. */
export function nameOf(alert: string, selection: unknown): string {
  let hash = 0n;
  for (const byte of new TextEncoder().encode(JSON.stringify(selection))) {
    hash = BigInt.asUintN(48, (hash ^ BigInt(byte)) * 1099511628211n + 1n);
  }
  const words = alert.match(/[A-Z]*[a-z0-9]+|[A-Z]+/g) ?? [];
  return [...words.slice(0, 6), hash.toString(36)].join("-").toLowerCase();
}

/** One threshold for each project. `all` are the checks on offer: two with one name are told apart by severity. */
export function documentsOf(
  check: MonitorCheck,
  all: MonitorCheck[],
  monitors: MonitorRef[],
  draft: Draft,
): Declared[] {
  const { alert, severity } = check;
  const hasTwin = all.some((other) => other.alert === alert && other.severity !== severity);
  const matchers = [...draft.matchers, ...(hasTwin ? [equal("severity", severity)] : [])];
  const outcome = draft.never ? { never: true } : { value: ruleNumberOf(check, draft) };
  return [...new Set(monitors.map(({ project }) => project))].map((project) => {
    const own = monitors.filter((monitor) => monitor.project === project);
    const ids = own.map(({ id }) => id).sort();
    const existing = check.thresholds.find(
      (it) => monitors.length === 1 && it.n_monitors === 1 && sorted(it.matchers) === sorted(draft.matchers),
    );
    const names = own.slice(0, 3).map(({ title }) => title);
    return {
      kind: "threshold",
      name: existing?.name ?? nameOf(alert, [alert, project, ids, sorted(matchers)]),
      spec: {
        title: `${alert}: ${names.join(", ")}${own.length > names.length ? ", …" : ""}`,
        ...(project === "" ? {} : { project }),
        alert,
        monitors: ids,
        ...(matchers.length > 0 ? { matchers } : {}),
        ...outcome,
      },
    };
  });
}

/** The projects that a scope selects. For display only: the server decides. */
import type { Project } from "../../api/types";
import { escapePattern, parseMatcher, writeMatcher } from "../../parts/matchers";

const dimensions = ["department", "owner", "system", "module", "environment"] as const;

/** The projects that match all matchers; `undefined` if one is invalid. */
export function selected(projects: readonly Project[], scope: readonly string[]): string[] | undefined {
  const tests = scope.map(testOf);
  if (tests.some((test) => test === undefined)) return undefined;
  return projects
    .filter((project) => tests.every((test) => test?.(labelsOf(project))))
    .map((project) => project.name);
}

/** The projects that a scope names one by one; `undefined` where it says more than that. */
export function chosenIn(scope: readonly string[]): string[] | undefined {
  if (scope.length === 0) return [];
  const matcher = scope.length === 1 ? parseMatcher(scope[0] ?? "") : undefined;
  if (matcher?.name !== "project" || matcher.value === "") return undefined;
  if (matcher.op === "=") return [matcher.value];
  const names = matcher.value.split("|").map((name) => name.replace(/\\([.-])/g, "$1"));
  const same = matcher.op === "=~" && names.map(escapePattern).join("|") === matcher.value;
  return same && names.every((name) => /^[\w.-]+$/.test(name)) ? names : undefined;
}

/** An empty list means everywhere. */
export function scopeOfProjects(names: readonly string[]): string[] {
  const [first] = names;
  if (first === undefined) return [];
  if (names.length === 1) return [writeMatcher({ name: "project", op: "=", value: first })];
  return [writeMatcher({ name: "project", op: "=~", value: names.map(escapePattern).join("|") })];
}

type Labels = Record<string, string>;

function labelsOf({ name, spec }: Project): Labels {
  const fields = spec as Record<string, unknown>;
  const labels: Labels = { project: name };
  for (const dimension of dimensions) {
    const value = fields[dimension];
    if (typeof value === "string") labels[dimension] = value;
  }
  return labels;
}

/** `undefined` unless the text is a matcher on a project dimension. */
export function testOf(text: string): ((labels: Labels) => boolean) | undefined {
  const matcher = parseMatcher(text);
  if (matcher === undefined) return undefined;
  const { name, op, value } = matcher;
  if (name !== "project" && !dimensions.some((dimension) => dimension === name)) return undefined;
  const wanted = op.startsWith("=");
  if (!op.endsWith("~")) return (labels) => ((labels[name] ?? "") === value) === wanted;
  try {
    const pattern = new RegExp(`^(?:${value})$`, "s");
    return (labels) => pattern.test(labels[name] ?? "") === wanted;
  } catch {
    return undefined;
  }
}

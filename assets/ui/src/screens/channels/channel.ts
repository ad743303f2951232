/** Converts between a channel's API object and its form. */
import type { Declared } from "../../api/changes";
import type { Objects } from "../../api/objects";
import type { Language } from "../../app/i18n";
import { first, isBetween, isName } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import type { Way } from "../../parts/useReach";
import { type Draft, listOf, textOf } from "./draft";
import { type ExpectedResponse, expectedResponseOf, lineOf } from "./expectedResponse";
import type { Field } from "./fields";
import { services } from "./services";

const fieldsOf = (kind: Way): readonly Field[] => services[kind].fields.flat();
const isList = ({ as }: Field) => ["list", "numbers", "words", "contacts", "pairs"].includes(as);
/** A field's initial value. */
export const startOf = (field: Field): string | boolean => ("start" in field ? (field.start ?? "") : "");
const isAsked = (field: Field, draft: Draft) => field.when?.(draft) ?? true;

/** A new channel defaults to its creator's language. */
export function draftOf(
  kind: Way,
  existing: Objects["channel"] | undefined,
  owner: string,
  language: Language,
): Draft {
  const spec: Record<string, unknown> = { ...existing?.spec };
  const draft: Draft = {
    name: existing?.name ?? "",
    title: existing?.spec.title ?? "",
    project: existing ? (existing.spec.project ?? "") : owner,
    send_resolved: existing?.spec.send_resolved ?? !services[kind].calls,
    timeout_seconds: String(existing?.spec.timeout_seconds ?? 30),
    daily_limit: String(existing?.spec.daily_limit ?? ""),
    findings: existing?.spec.findings ?? "",
  };
  for (const field of fieldsOf(kind)) {
    const stored = spec[field.name];
    if (field.as === "pairs") {
      draft[field.name] = Object.entries(stored ?? {}).map(([name, value]) => `${name}: ${value}`);
    } else if (field.as === "language") {
      draft[field.name] = existing ? String(stored ?? "en") : language;
    } else if (field.as === "answer") {
      draft[field.name] = stored ? lineOf(stored as ExpectedResponse) : "";
    } else if (field.as === "check") {
      draft[field.name] = Boolean(stored ?? field.start);
    } else if (isList(field)) {
      draft[field.name] = Array.isArray(stored) ? stored.map(String) : [];
    } else {
      draft[field.name] = String(stored ?? startOf(field));
    }
  }
  return draft;
}

export function faultsOf(kind: Way, draft: Draft): Faults<Draft> {
  const faults: Faults<Draft> = {
    name: first([draft.name !== "", "required"], [isName(draft.name), "name"]),
    timeout_seconds: first([isBetween(draft.timeout_seconds, 1, 120), "seconds"]),
    daily_limit: first([/^([1-9]\d{0,8})?$/.test(draft.daily_limit), "positive"]),
  };
  for (const field of fieldsOf(kind)) {
    if (!isAsked(field, draft)) continue;
    const isThere = isList(field)
      ? listOf(draft, field.name).length > 0
      : textOf(draft, field.name).trim() !== "";
    faults[field.name] = first([!field.required || isThere, "required"]) ?? field.fault?.(draft);
  }
  return faults;
}

/** A field's value in the spec; `undefined` to omit it. */
function specValue(field: Field, value: Draft[string] | undefined): unknown {
  if (Array.isArray(value)) {
    if (value.length === 0) return undefined;
    if (field.as === "pairs") return Object.fromEntries(value.map(pair));
    return field.as === "numbers" ? value.map(Number) : value;
  }
  if (typeof value === "boolean") return value;
  const text = String(value ?? "").trim();
  if (text === "") return undefined;
  if (field.as === "answer") return expectedResponseOf(text);
  return field.as === "number" ? Number(text) : field.as === "long" ? `${text}\n` : text;
}

function pair(line: string): [string, string] {
  const at = line.indexOf(":");
  return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
}

/** Preserves fields that the form does not know. Omits defaults unless they were explicit before. */
export function documentOf(kind: Way, draft: Draft, existing: Objects["channel"] | undefined): Declared {
  const before: Record<string, unknown> = { ...existing?.spec };
  const fields = fieldsOf(kind);
  const spec = { ...before };
  for (const name of ["title", "project", "daily_limit", "findings", ...fields.map(({ name }) => name)])
    delete spec[name];
  for (const field of fields) {
    const value = specValue(field, draft[field.name]);
    const usual = field.as === "language" ? "en" : specValue(field, startOf(field));
    if (value === undefined || !isAsked(field, draft)) continue;
    if (value !== usual || field.name in before) spec[field.name] = value;
  }
  if (kind === "wechat") spec.to ??= [];
  if (draft.title.trim() !== "") spec.title = draft.title.trim();
  if (draft.project !== "") spec.project = draft.project;
  if (draft.daily_limit !== "") spec.daily_limit = Number(draft.daily_limit);
  if (draft.findings !== "") spec.findings = draft.findings;
  return {
    kind: "channel",
    name: draft.name,
    labels: existing?.labels ?? {},
    spec: {
      ...spec,
      type: kind,
      send_resolved: draft.send_resolved,
      timeout_seconds: Number(draft.timeout_seconds),
    },
  };
}

/** What is typed into the form of a pack, by field, and what of it is sent. */
import type { Filled, Pack, PackField } from "../../api/packs";
import { type Fault, first, isName } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";

/** `name` is what it is to be called; no field has that name. */
export type Draft = Record<string, string | string[]>;

const isList = ({ type }: PackField) => type === "list" || type === "words" || type === "hosts";

export const textOf = (draft: Draft, field: string) => {
  const value = draft[field] ?? "";
  return typeof value === "string" ? value : value.join(" ");
};
export const listOf = (draft: Draft, field: string) => {
  const value = draft[field] ?? [];
  return typeof value === "string" ? value.split(/[\s,]+/).filter(Boolean) : value;
};

/** What is known before anything is typed. */
export interface Given {
  /** Where it is wanted. */
  host?: string | undefined;
  /** `address=127.0.0.1:3307` */
  fill?: string[] | undefined;
}

export function draftOf(pack: Pack, { host, fill = [] }: Given = {}): Draft {
  const start = (field: PackField): string | string[] => {
    if (field.type === "hosts" && host !== undefined) return [host];
    const known = fill.find((pair) => field.type !== "secret" && pair.startsWith(`${field.name}=`));
    const text = known?.slice(field.name.length + 1) ?? field.default;
    return isList(field) ? listOf({ it: text }, "it") : text;
  };
  return { ...Object.fromEntries(pack.fields.map((field) => [field.name, start(field)])), name: "" };
}

const isEmpty = (draft: Draft, field: PackField) =>
  // Spaces may be a part of a password.
  field.type === "secret" ? textOf(draft, field.name) === "" : textOf(draft, field.name).trim() === "";

export function faultsOf(pack: Pack, draft: Draft): Faults<Draft> {
  const name = textOf(draft, "name");
  const faults: Record<string, Fault | undefined> = {
    name: first([name !== "" || !pack.needs_name, "required"], [name === "" || isName(name), "name"]),
  };
  for (const field of pack.fields) {
    faults[field.name] = first([field.optional || !isEmpty(draft, field), "required"]);
  }
  return faults;
}

export function filledOf(pack: Pack, draft: Draft): Filled {
  const filled: Filled = { values: {}, secrets: {} };
  const name = textOf(draft, "name");
  if (name !== "") filled.name = name;
  for (const field of pack.fields) {
    if (field.type === "secret") {
      if (!isEmpty(draft, field)) filled.secrets[field.name] = textOf(draft, field.name);
    } else {
      // What is empty is said, too: the server would fill in the default.
      filled.values[field.name] = isList(field) ? listOf(draft, field.name) : textOf(draft, field.name);
    }
  }
  return filled;
}

/** The kind of the objects that somebody must be allowed to declare for it. */
export function kindOf({ name, program, fields }: Pack): "exporter" | "target" | "job" | "rule-group" {
  if (program) return "exporter";
  if (name === "job" || name === "push") return "job";
  return fields.some(({ type }) => type === "list") ? "target" : "rule-group";
}

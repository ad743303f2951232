/** A pack form's values, and what is sent of them. */
import type { Filled, Pack, PackField, ServiceForm } from "../../api/packs";
import { type Fault, first } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import type { Kind } from "../../parts/kindWords";
import { ownZone } from "../../parts/zones";

/** `name` is the service's name; no pack field uses that key. */
export type Draft = Record<string, string | string[]>;

const isList = ({ type }: PackField) => type === "list" || type === "words" || type === "hosts";

export const textOf = (draft: Draft, field: string) => {
  const value = draft[field] ?? "";
  return typeof value === "string" ? value : value.join(" ");
};
/** A URL may contain commas, so it ends only where the next one begins. */
export const splitAtCommas = (text: string) =>
  text.split(text.includes("://") ? /,(?=\w+:\/\/|$)/ : ",").filter(Boolean);
export const listOf = (draft: Draft, field: string) => {
  const value = draft[field] ?? [];
  return typeof value === "string" ? value.split(/\s+/).flatMap(splitAtCommas) : value;
};

/** The prefilled values. */
export interface Given {
  /** The host to run on. */
  host?: string | undefined;
  /** `address=127.0.0.1:3307` */
  fill?: string[] | undefined;
}

export function draftOf(pack: Pack, { host, fill = [] }: Given = {}): Draft {
  const start = (field: PackField): string | string[] => {
    if (field.type === "hosts" && !field.advanced && host !== undefined) return [host];
    const known = fill.find((pair) => field.type !== "secret" && pair.startsWith(`${field.name}=`));
    const isCronZone = pack.name === "job" && field.name === "zone";
    const text = known?.slice(field.name.length + 1) ?? (isCronZone ? ownZone() : field.default);
    return isList(field) ? listOf({ it: text }, "it") : text;
  };
  // The default address depends on the place, so `placed` adds it.
  const followsPlace = pack.central && !fill.some((pair) => pair.startsWith("address="));
  const fields = pack.fields.filter(({ name }) => !followsPlace || name !== "address");
  return { ...Object.fromEntries(fields.map((field) => [field.name, start(field)])), name: "" };
}

/** The form of an existing service. Sealed fields are empty. */
export function storedDraftOf(pack: Pack, { title, values }: ServiceForm): Draft {
  const start = (field: PackField) =>
    isList(field) ? listOf(values, field.name) : textOf(values, field.name);
  return { ...Object.fromEntries(pack.fields.map((field) => [field.name, start(field)])), name: title };
}

const isEmpty = (draft: Draft, field: PackField) =>
  // Spaces may be a part of a password.
  field.type === "secret" ? textOf(draft, field.name) === "" : textOf(draft, field.name).trim() === "";

/** The server has a value for the fields in `optional`. */
export function faultsOf(pack: Pack, draft: Draft, optional: readonly string[] = []): Faults<Draft> {
  const hasName = textOf(draft, "name").trim() !== "" || optional.includes("name");
  const faults: Record<string, Fault | undefined> = {
    name: first([hasName || !pack.needs_name, "required"]),
  };
  for (const field of pack.fields) {
    const needsHosts = field.type === "hosts" && Boolean(pack.central) && textOf(draft, "central") !== "true";
    faults[field.name] = first([
      (field.optional && !needsHosts) || optional.includes(field.name) || !isEmpty(draft, field),
      "required",
    ]);
  }
  return faults;
}

export function filledOf(pack: Pack, draft: Draft): Filled {
  const filled: Filled = { values: {}, secrets: {} };
  const title = textOf(draft, "name").trim();
  if (title !== "") filled.title = title;
  for (const field of pack.fields) {
    if (field.type === "secret") {
      if (!isEmpty(draft, field)) filled.secrets[field.name] = textOf(draft, field.name);
    } else {
      // Empty fields are sent, too: the server would fill in the default.
      filled.values[field.name] = isList(field) ? listOf(draft, field.name) : textOf(draft, field.name);
    }
  }
  return filled;
}

/** Only what differs from `start`, so that it overwrites nobody else's change. `removed` are stored secrets. */
export function changeOf(pack: Pack, start: Draft, draft: Draft, removed: readonly string[]): Filled {
  const { values, secrets } = filledOf(pack, draft);
  const isChanged = (field: string) => textOf(draft, field) !== textOf(start, field);
  return {
    ...(isChanged("name") ? { title: textOf(draft, "name").trim() } : {}),
    values: Object.fromEntries(Object.entries(values).filter(([field]) => isChanged(field))),
    secrets: { ...Object.fromEntries(removed.map((field) => [field, ""])), ...secrets },
  };
}

/** The object kind that a user must be allowed to declare in order to use the pack. */
export function kindOf({ name, program, fields }: Pack): Kind {
  if (program) return "exporter";
  if (name === "job" || name === "push") return "job";
  // Only operators of all projects may set a parameter of the scrape, as DNS checks do, or add alerts without a target.
  return name !== "dns" && fields.some(({ type }) => type === "list") ? "target" : "scrape-job";
}

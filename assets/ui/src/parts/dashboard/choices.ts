/**
 * Each variable's current value: from the URL, the saved dashboard, or the available options. A variable may refer to
 * others in its query and patterns, and waits for them.
 */
import { type Chosen, type Chosens, inExpr, inPattern, inWildcard, mentioned } from "./interpolate";
import { ALL, AUTO, choicesOf, type Option, type Variable } from "./variables";

/** Values by variable, as in the URL. */
export type Picked = Readonly<Record<string, readonly string[] | undefined>>;

/** A query's result; `undefined` while it is pending. */
export type Found = (question: string, source?: string) => readonly string[] | undefined;

export interface Settled {
  chosens: Chosens;
  /** The options known so far. */
  options: Readonly<Record<string, readonly Option[]>>;
  /** The queries to run, by variable. */
  questions: readonly { name: string; question: string; source?: string }[];
  /** Variables that have no value yet. */
  waiting: ReadonlySet<string>;
}

interface Words {
  /** The label for "All". */
  all: string;
}

export function settle(
  variables: readonly Variable[],
  picked: Picked,
  found: Found,
  clock: Chosens,
  words: Words,
): Settled {
  const chosens: Record<string, Chosen> = {};
  const options: Record<string, readonly Option[]> = {};
  const questions: Settled["questions"][number][] = [];
  const waiting = new Set(variables.map(({ name }) => name));
  const take = (variable: Variable, known: readonly Option[] | undefined) => {
    const pattern = variable.pattern && inWildcard(variable.pattern, chosens);
    const chosen = chosenOf({ ...variable, pattern }, picked[variable.name], known, words);
    if (chosen === undefined) return;
    chosens[variable.name] = variable.kind === "interval" ? withAuto(chosen, clock) : chosen;
    waiting.delete(variable.name);
  };
  let rest = variables;
  // Resolve variables without dependencies first, whatever their order.
  for (;;) {
    const ready = rest.filter((variable) => !neededBy(variable).some((name) => waiting.has(name)));
    if (ready.length === 0) break;
    rest = rest.filter((variable) => !ready.includes(variable));
    for (const variable of ready) {
      const { name, kind, query, regex, sort, source } = variable;
      if (kind === "query" && query !== "") {
        const question = inExpr(query, { ...clock, ...chosens });
        questions.push({ name, question, source });
        const values = found(question, source);
        if (values) options[name] = choicesOf({ regex: inPattern(regex, chosens), sort }, values);
      } else options[name] = variable.options;
      take(variable, options[name]);
    }
  }
  // The rest wait for a query, or form a cycle.
  if (questions.every(({ question, source }) => found(question, source)))
    for (const variable of rest) take(variable, []);
  return { chosens, options, questions, waiting };
}

/** The variables that this one depends on. */
function neededBy({ kind, query, regex, pattern = "" }: Variable): string[] {
  return [...(kind === "query" ? [query, regex] : []), pattern].flatMap(mentioned);
}

/** An interval variable may be set to "auto". */
function withAuto(chosen: Chosen, { __interval }: Chosens): Chosen {
  const [value = ""] = chosen.values;
  return value.startsWith(AUTO) && __interval ? { ...chosen, values: __interval.values } : chosen;
}

/** `undefined` while it depends on options that are not known. */
function chosenOf(
  variable: Variable,
  picked: readonly string[] | undefined,
  options: readonly Option[] | undefined,
  words: Words,
): Chosen | undefined {
  const { kind, all, multi, pattern, saved } = variable;
  const many = multi || all;
  const of = (values: readonly string[]): Chosen => ({
    values,
    texts: values.map((value) => options?.find((option) => option.value === value)?.text ?? value),
    many,
  });
  if (kind === "textbox") return of([picked?.[0] ?? saved[0] ?? variable.query]);
  if (kind === "adhoc") return of(picked ?? saved);
  if (kind === "constant" || kind === "datasource") return of([options?.[0]?.value ?? ""]);
  const wanted = picked ?? (saved.length > 0 ? saved : all ? [ALL] : undefined);
  if (wanted?.includes(ALL)) {
    const each = { texts: [words.all], many, each: options };
    if (pattern !== undefined) return { ...each, values: [pattern], pattern };
    return options && { ...each, values: options.map(({ value }) => value) };
  }
  // A value from a link is kept even if it no longer exists.
  if (picked) return of(multi ? picked : picked.slice(0, 1));
  if (options === undefined) return undefined;
  const available = wanted?.filter((value) => options.some((option) => option.value === value)) ?? [];
  if (available.length > 0) return of(multi ? available : available.slice(0, 1));
  // The dashboard was saved somewhere with other machines.
  if (all) return chosenOf(variable, [ALL], options, words);
  return of([options[0]?.value ?? ""]);
}

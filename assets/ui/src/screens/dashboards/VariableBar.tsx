/** A dashboard's variable controls; selections are kept in the URL. */

import { MultiSelect, Select, TagsInput, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { matcherOf } from "../../parts/dashboard/filters";
import type { Chosen } from "../../parts/dashboard/interpolate";
import { ALL, AUTO, type Option, unique, type Variable } from "../../parts/dashboard/variables";
import { parseMatcher } from "../../parts/matchers";
import style from "./Board.module.css";
import { useBoard } from "./board";

interface VariableBarProps {
  variables: readonly Variable[];
  chosens: Readonly<Record<string, Chosen>>;
  options: Readonly<Record<string, readonly Option[]>>;
  /** Without values, the dashboard's saved selection applies. */
  pick: (name: string, values: string[] | undefined) => void;
}

/** A longer list needs searching. */
const LISTED = 200;

export function VariableBar({ variables, chosens, options, pick }: VariableBarProps) {
  return variables
    .filter(({ hidden }) => !hidden)
    .map((variable) => (
      <VariableField
        key={variable.name}
        variable={variable}
        chosen={chosens[variable.name]}
        options={options[variable.name] ?? []}
        pick={(values) => pick(variable.name, values)}
      />
    ));
}

interface VariableFieldProps {
  variable: Variable;
  chosen: Chosen | undefined;
  options: readonly Option[];
  pick: (values: string[] | undefined) => void;
}

function VariableField({ variable, chosen, options, pick }: VariableFieldProps) {
  const { t } = useTranslation();
  const { names } = useBoard();
  const { kind, label, all, multi } = variable;
  const common = { size: "xs", label, className: style.variable } as const;
  if (kind === "textbox") {
    const value = chosen?.values[0] ?? "";
    return (
      <TextInput
        {...common}
        key={value}
        defaultValue={value}
        onBlur={(event) => event.currentTarget.value !== value && pick([event.currentTarget.value])}
        onKeyDown={(event) => event.key === "Enter" && pick([event.currentTarget.value])}
      />
    );
  }
  if (kind === "adhoc") return <Filters {...common} values={chosen?.values ?? []} pick={pick} />;
  // `each` is present when "All" is selected.
  const isAll = chosen !== undefined && "each" in chosen;
  // An automatic interval resolves to another value.
  const auto = options.find(({ value, text }) => value.startsWith(AUTO) && text === chosen?.texts[0])?.value;
  const values = isAll ? [ALL] : auto ? [auto] : [...(chosen?.values ?? [])];
  const data = unique([
    ...(all ? [{ value: ALL, text: t("dashboards.all") }] : []),
    ...options,
    // Includes selected values that no longer exist.
    ...values.map((value) => ({ value, text: value === ALL ? t("dashboards.all") : value })),
  ]).map(({ value, text }) => ({ value, label: names.get(text) ?? text }));
  const list = {
    ...common,
    data,
    searchable: true,
    limit: LISTED,
    nothingFoundMessage: t("form.nothing_found"),
  };
  if (!multi) {
    return (
      <Select
        {...list}
        allowDeselect={false}
        value={values[0] ?? null}
        onChange={(value) => pick(value === null ? undefined : [value])}
      />
    );
  }
  return (
    <MultiSelect
      {...list}
      hidePickedOptions
      value={values}
      onChange={(next) => {
        // All of them, or some: never both.
        const some = next.filter((value) => value !== ALL);
        const now = next.includes(ALL) && !isAll ? [ALL] : some;
        pick(now.length === 0 ? (all ? [ALL] : undefined) : now);
      }}
    />
  );
}

interface FiltersProps {
  size: "xs";
  label: string;
  className: string | undefined;
  values: readonly string[];
  pick: (values: string[] | undefined) => void;
}

/** Matchers for all queries, as people write them. */
function Filters({ values, pick, ...common }: FiltersProps) {
  const { t } = useTranslation();
  const matchers = values.flatMap((value) => matcherOf(value) ?? []);
  return (
    <TagsInput
      {...common}
      placeholder={matchers.length === 0 ? t("form.matchers_example") : ""}
      value={matchers}
      splitChars={["\n", "\t"]}
      acceptValueOnBlur
      onChange={(texts) => {
        const read = texts.flatMap((text) => parseMatcher(text) ?? []);
        pick(read.length === 0 ? undefined : read.map(({ name, op, value }) => `${name}|${op}|${value}`));
      }}
    />
  );
}

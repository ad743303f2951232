/** The monitors that a maintenance or a dependency names. */
import { MultiSelect } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type MonitorChoice, monitorChoices } from "../../api/maintenance";
import type { Schemas } from "../../api/types";
import { Stale } from "../../parts/Stale";

/** `id` is what the spec says, which may also be a name or an address. */
export type NamedMonitor = Pick<Schemas["NamedMonitor"], "id" | "title">;

/** One device can have several monitors of the same name. */
export const labelOf = ({ title, pack }: Pick<MonitorChoice, "title" | "pack">) =>
  pack ? `${title} (${pack})` : title;

/** A spec's entries with their names. An entry that is not an id is kept as written. */
export const named = (entries: readonly string[], known: readonly NamedMonitor[]): NamedMonitor[] =>
  entries.map((id) => known.find((monitor) => monitor.id === id) ?? { id, title: id });

interface MonitorsFieldProps {
  /** Only this project's monitors are offered. */
  project: string | null | undefined;
  value: readonly NamedMonitor[];
  change: (monitors: NamedMonitor[]) => void;
}

export function MonitorsField({ project, value, change }: MonitorsFieldProps) {
  const { t } = useTranslation();
  const [search, setSearch] = useState("");
  const [q] = useDebouncedValue(search, 200);
  const query = useQuery(monitorChoices(q, project ?? undefined));
  const ids = value.map(({ id }) => id);
  const found = (query.data?.items ?? []).filter(({ id }) => !ids.includes(id));
  const choices = [...value, ...found.map((choice) => ({ id: choice.id, title: labelOf(choice) }))];
  return (
    <>
      <MultiSelect
        label={t("nav.monitors")}
        data={choices.map(({ id, title }) => ({ value: id, label: title }))}
        value={ids}
        onChange={(next) => change(named(next, choices))}
        withAsterisk
        searchable
        hidePickedOptions
        searchValue={search}
        onSearchChange={setSearch}
        filter={({ options }) => options}
        nothingFoundMessage={t("form.nothing_found")}
      />
      <Stale query={query} title={t("list.failed")} />
    </>
  );
}

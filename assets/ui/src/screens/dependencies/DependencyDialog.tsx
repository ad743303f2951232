/** Puts the selected monitors behind a parent: a switch, a router, a hypervisor. */

import { Select, Stack, Text } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create, replace } from "../../api/changes";
import {
  type MonitorChoice,
  monitorChoices,
  type ObservedDependency,
  type SelectedMonitor,
} from "../../api/maintenance";
import type { Objects } from "../../api/objects";
import { useMayChangeShared } from "../../app/session";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { nameList } from "../../parts/nameList";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { useSave } from "../../parts/useSave";
import { labelOf, MonitorsField, type NamedMonitor, named } from "../monitors/MonitorsField";

interface DependencyDialogProps {
  /** The selection that a new dependency is for. */
  monitors?: readonly SelectedMonitor[];
  /** The dependency to change, with the names of its monitors. It stays in its project. */
  stored?: Pick<ObservedDependency, "parent" | "monitors"> & { object: Objects["dependency"] };
  onClose: () => void;
}

export function DependencyDialog({ monitors: selected = [], stored, onClose }: DependencyDialogProps) {
  const { t, i18n } = useTranslation();
  const before = stored?.object.spec;
  const [parent, setParent] = useState<(NamedMonitor & Partial<MonitorChoice>) | undefined>(
    before && { id: before.parent, title: stored.parent?.title ?? before.parent },
  );
  const [monitors, setMonitors] = useState(before ? named(before.monitors, stored.monitors) : selected);
  const [search, setSearch] = useState("");
  const [q] = useDebouncedValue(parent && search === labelOf(parent) ? "" : search, 200);
  const query = useQuery(monitorChoices(q, before?.project ?? undefined));
  const mayCross = useMayChangeShared("dependency");
  const { save, busy, error } = useSave();
  const ids = monitors.map(({ id }) => id);
  const found = (query.data?.items ?? []).filter(({ id }) => !ids.includes(id));
  const choices = parent && !found.some(({ id }) => id === parent.id) ? [parent, ...found] : found;
  const crosses = parent !== undefined && selected.some(({ project }) => project !== parent.project);

  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (parent === undefined) return;
    const spec = { ...before, parent: parent.id, monitors: ids };
    const write = () => {
      if (stored) {
        const { kind, name, labels, revision } = stored.object;
        return replace("dependencies", { kind, name, labels, spec }, revision);
      }
      const project = (crosses ? "" : parent.project) || undefined;
      const name = `dependency-${Date.now().toString(36)}`;
      return create("dependencies", { kind: "dependency", name, spec: { ...spec, project } });
    };
    void save(t("dependencies.saved", { count: ids.length, parent: parent.title }), write, onClose);
  };
  return (
    <Dialog opened title={t("dependencies.add")} close={onClose} size={480}>
      <form onSubmit={submit}>
        <Stack gap="sm">
          {before ? (
            <MonitorsField project={before.project} value={monitors} change={setMonitors} />
          ) : (
            <Text size="sm">{t("dependencies.lead", { names: nameList(monitors, i18n.language) })}</Text>
          )}
          <Select
            label={t("dependencies.parent")}
            description={t("dependencies.parent_help")}
            data={choices.map((choice) => ({ value: choice.id, label: labelOf(choice) }))}
            value={parent?.id ?? null}
            onChange={(value) => setParent(choices.find(({ id }) => id === value))}
            searchable
            searchValue={search}
            onSearchChange={setSearch}
            filter={({ options }) => options}
            nothingFoundMessage={t("dependencies.no_match")}
            data-autofocus={before ? undefined : true}
          />
          <Stale query={query} title={t("list.failed")} />
          {crosses ? (
            <Text size="sm" role="status">
              {t(mayCross ? "dependencies.crosses" : "dependencies.may_not_cross")}
            </Text>
          ) : null}
          {error ? <ProblemBox error={error} title={t("dependencies.failed")} /> : null}
          <FormButtons
            cancel={onClose}
            loading={busy}
            disabled={!parent || ids.length === 0 || (crosses && !mayCross)}
          >
            {t("dependencies.save")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

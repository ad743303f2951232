/** Puts the selected monitors behind a parent: a switch, a router, a hypervisor. */
import { Select, Stack, Text } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create } from "../../api/changes";
import { parentChoices, type SelectedMonitor } from "../../api/maintenance";
import { useMayChangeShared } from "../../app/session";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { nameList } from "../../parts/nameList";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { useSave } from "../../parts/useSave";

interface DependencyDialogProps {
  monitors: readonly SelectedMonitor[];
  onClose: () => void;
}

type Choice = SelectedMonitor & { pack?: string | null };

/** One device can have several monitors of the same name. */
const labelOf = ({ name, pack }: Choice) => (pack ? `${name} (${pack})` : name);

export function DependencyDialog({ monitors, onClose }: DependencyDialogProps) {
  const { t, i18n } = useTranslation();
  const [parent, setParent] = useState<Choice>();
  const [search, setSearch] = useState("");
  const [q] = useDebouncedValue(parent && search === labelOf(parent) ? parent.name : search, 200);
  const query = useQuery(parentChoices(q));
  const mayCross = useMayChangeShared("dependency");
  const { save, busy, error } = useSave();
  const ids = monitors.map(({ id }) => id);
  const found = (query.data?.items ?? []).filter(({ id }) => !ids.includes(id));
  const choices = parent && !found.some(({ id }) => id === parent.id) ? [parent, ...found] : found;
  const crosses = parent !== undefined && monitors.some(({ project }) => project !== parent.project);

  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (parent === undefined) return;
    const project = (crosses ? "" : parent.project) || undefined;
    const spec = { project, parent: parent.id, monitors: ids };
    const document = { kind: "dependency", name: `dependency-${Date.now().toString(36)}`, spec };
    const message = t("dependencies.saved", { count: ids.length, parent: parent.name });
    void save(message, () => create("dependencies", document), onClose);
  };
  return (
    <Dialog opened title={t("dependencies.add")} close={onClose} size={480}>
      <form onSubmit={submit}>
        <Stack gap="sm">
          <Text size="sm">{t("dependencies.lead", { names: nameList(monitors, i18n.language) })}</Text>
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
            data-autofocus
          />
          <Stale query={query} title={t("list.failed")} />
          {crosses ? (
            <Text size="sm" role="status">
              {t(mayCross ? "dependencies.crosses" : "dependencies.may_not_cross")}
            </Text>
          ) : null}
          {error ? <ProblemBox error={error} title={t("dependencies.failed")} /> : null}
          <FormButtons cancel={onClose} loading={busy} disabled={!parent || (crosses && !mayCross)}>
            {t("dependencies.save")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

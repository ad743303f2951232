/** The form of a status page. */
import { Group, Stack, Text } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create, replace } from "../../api/changes";
import type { Monitor } from "../../api/monitors";
import type { ServiceGroup, StoredStatusPage } from "../../api/statusPages";
import { useMayChangeShared, useSession } from "../../app/session";
import { Fold } from "../../parts/Fold";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { AddRow, RemoveRow } from "../../parts/form/RowButtons";
import { first, idOf, isName, ownerFault } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import { useFields } from "../../parts/form/useFields";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { GroupFields } from "./GroupFields";
import { LogoField } from "./LogoField";

const MAX_SERVICES = 100;

interface PageFormProps {
  stored: StoredStatusPage | undefined;
  selected: Monitor[];
  /** The names of the other pages. */
  taken: string[];
  cancel: () => void;
  done: () => void;
}

const monitorsOf = (groups: ServiceGroup[]) =>
  groups.flatMap(({ services }) => services.map(({ monitor }) => monitor));

/** The selection joins the last group. Its public names start empty, since a monitor's title can be an address. */
function draftOf(stored: StoredStatusPage | undefined, selected: Monitor[], project: string) {
  const spec = stored?.spec;
  const groups: ServiceGroup[] = structuredClone(spec?.groups ?? [{ services: [] }]);
  const published = monitorsOf(groups);
  const added = selected
    .map(({ id }) => id)
    .filter((id) => !published.includes(id))
    .slice(0, MAX_SERVICES - published.length);
  groups.at(-1)?.services.push(...added.map((monitor) => ({ monitor, name: "" })));
  return {
    name: stored?.name ?? "",
    title: spec?.title ?? "",
    project: spec?.project ?? (stored ? "" : project),
    logo: spec?.logo ?? "",
    notes: spec?.notes ?? [],
    groups,
  };
}

export function PageForm({ stored, selected, taken, cancel, done }: PageFormProps) {
  const { t } = useTranslation();
  const { save, busy, error } = useSave();
  const mayShare = useMayChangeShared("status-page");
  const [isSubmitted, setSubmitted] = useState(false);
  const own = useSession().session?.projects ?? [];
  const [only = "", ...others] = new Set(selected.length > 0 ? selected.map((it) => it.project) : own);
  // A shared page needs no project, and one would hide the monitors of all others.
  const preselected = mayShare || others.length > 0 ? "" : only;
  const fields = useFields(draftOf(stored, selected, preselected), (it) => ({
    title: first([it.title.trim() !== "", "required"]),
    name: first([it.name === "" || isName(it.name), "name"]),
    project: ownerFault(it, mayShare),
  }));
  const { draft, set } = fields;
  const { title, project, logo, groups, notes } = draft;
  const name = draft.name || idOf(title, "status", taken);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setSubmitted(true);
    const filled = groups.filter(({ services }) => services.length > 0);
    const isNamed = filled.every(({ services }) => services.every((it) => it.name.trim() !== ""));
    if (!fields.settle() || filled.length === 0 || !isNamed) return;
    const spec = { title, project: project || undefined, logo: logo || undefined, groups: filled, notes };
    const page = { kind: "status-page", name, labels: stored?.labels ?? {}, spec };
    const write = () =>
      stored ? replace("status-pages", page, stored.revision) : create("status-pages", page);
    void save(t("publish.saved"), write, done);
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        <Text size="sm">{t("publish.lead", { max: MAX_SERVICES })}</Text>
        <TextField fields={fields} name="title" label={t("publish.title")} maxLength={80} withAsterisk />
        <Row>
          <TextField
            fields={fields}
            name="name"
            label={t("publish.name")}
            placeholder={name}
            readOnly={stored !== undefined}
          />
          <ObjectSelect
            kind="project"
            label={t("kind.project")}
            field={fields.field("project")}
            value={project}
            change={(next) => set({ project: next })}
            optional={mayShare}
          />
        </Row>
        <LogoField logo={logo} change={(next) => set({ logo: next })} />
        {[...groups.entries()].map(([at, group]) => (
          <GroupFields
            key={at}
            group={group}
            number={at + 1}
            project={project}
            published={monitorsOf(groups)}
            showsErrors={isSubmitted}
            change={(next) => set({ groups: groups.map((it) => (it === group ? next : it)) })}
          />
        ))}
        <AddRow add={() => set({ groups: [...groups, { services: [] }] })}>{t("publish.add_group")}</AddRow>
        {notes.length > 0 ? (
          <Fold title={t("publish.notes")}>
            {notes.map((note) => (
              <Group key={note.at + note.text} justify="space-between" wrap="nowrap">
                <Text size="sm" truncate>
                  {note.text}
                </Text>
                <RemoveRow
                  label={t("publish.remove", { name: note.text })}
                  remove={() => set({ notes: notes.filter((it) => it !== note) })}
                />
              </Group>
            ))}
          </Fold>
        ) : null}
        {error ? <ProblemBox error={error} /> : null}
        <FormButtons cancel={cancel} loading={busy}>
          {t("publish.publish")}
        </FormButtons>
      </Stack>
    </form>
  );
}

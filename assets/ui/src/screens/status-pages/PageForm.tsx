/** The form of a status page. */
import { Stack, Text } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create, replace } from "../../api/changes";
import type { Monitor } from "../../api/monitors";
import { type ServiceGroup, type StoredStatusPage, storedStatusPages } from "../../api/statusPages";
import { useMayChangeShared, useSession } from "../../app/session";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { AddRow } from "../../parts/form/RowButtons";
import { first, idOf, isName, ownerFault } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import { useFields } from "../../parts/form/useFields";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { GroupFields } from "./GroupFields";
import { LogoField } from "./LogoField";
import { NoteFields } from "./NoteFields";
import { mergeNotes, type NoteEdits } from "./noteEdits";

const MAX_SERVICES = 100;

interface PageFormProps {
  stored: StoredStatusPage | undefined;
  selected: Monitor[];
  /** The names of the other pages. */
  taken: string[];
  cancel: () => void;
  done: () => void;
}

/** The form can be taller than the window. */
function reveal(element: HTMLElement | null) {
  element?.scrollIntoView({ block: "center" });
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
    edits: {} as NoteEdits,
    groups,
  };
}

export function PageForm({ stored, selected, taken, cancel, done }: PageFormProps) {
  const { t } = useTranslation();
  const { save, busy, error } = useSave();
  const queries = useQueryClient();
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
  const { title, project, logo, groups, edits } = draft;
  const name = draft.name || idOf(title, "status", taken);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setSubmitted(true);
    const filled = groups.filter(({ services }) => services.length > 0);
    const isNamed = filled.every(({ services }) => services.every((it) => it.name.trim() !== ""));
    if (!fields.settle() || filled.length === 0 || !isNamed) return;
    const spec = { title, project: project || undefined, logo: logo || undefined, groups: filled };
    const page = { kind: "status-page", name, labels: {}, spec };
    const write = async () => {
      if (!stored) return create("status-pages", { ...page, spec: { ...spec, notes: [] } });
      const { items } = await queries.fetchQuery({ ...storedStatusPages(), staleTime: 0 });
      const latest = items.find((it) => it.name === name);
      const notes = latest && mergeNotes(stored, latest, edits);
      if (!latest || !notes) throw new Error(t("publish.conflict"));
      const merged = { ...page, labels: latest.labels, spec: { ...spec, notes } };
      return replace("status-pages", merged, latest.revision);
    };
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
        <NoteFields notes={stored?.spec.notes ?? []} edits={edits} change={(next) => set({ edits: next })} />
        {error ? (
          <div ref={reveal}>
            <ProblemBox error={error} />
          </div>
        ) : null}
        <FormButtons cancel={cancel} loading={busy}>
          {t("publish.publish")}
        </FormButtons>
      </Stack>
    </form>
  );
}

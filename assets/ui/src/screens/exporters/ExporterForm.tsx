/** One form for an exporter: which program, on which hosts, with what. */
import { Checkbox, Select, TagsInput, Textarea, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type ExporterResource, exporterPrograms } from "../../api/hosts";
import { objects } from "../../api/objects";
import { Fold } from "../../parts/Fold";
import { Editor } from "../../parts/form/Editor";
import { MatchersInput, ObjectSelect, ObjectsSelect } from "../../parts/form/inputs";
import { MoveWarning } from "../../parts/form/MoveWarning";
import { useFields } from "../../parts/form/useFields";
import { Stale } from "../../parts/Stale";
import { useWhoGets } from "../recipients/lazy";
import { type Draft, draftOf, faultsOf, specOf, startWith } from "./draft";
import { SecretsFields } from "./SecretsFields";

interface ExporterFormProps {
  existing?: ExporterResource;
  /** The values that a new exporter starts with. */
  template?: ExporterResource;
  /** The host for a new exporter. */
  host?: string | undefined;
  close: (name?: string) => void;
}

export function ExporterForm({ existing, template, host, close }: ExporterFormProps) {
  const { t } = useTranslation();
  // The version as loaded: this form's edit is based on it, whatever others save meanwhile.
  const [read] = useState(existing);
  const fields = useFields<Draft>(draftOf(read ?? template, host), faultsOf);
  const { draft, set, field } = fields;
  const who = useWhoGets(read ? `exporter/${read.name}` : "exporter", draft.project);
  const spec = specOf(draft, (read ?? template)?.spec);
  const programs = useQuery(exporterPrograms());
  const taken = useQuery(objects("exporter")).data?.items.map(({ name }) => name) ?? [];
  const known = programs.data ?? [];
  const choices = known.map(({ name, title }) => ({ value: name, label: `${title} (${name})` }));
  const listed = choices.some(({ value }) => value === draft.program) || draft.program === "";
  const choose = (name: string | null) => {
    const program = known.find((each) => each.name === name);
    if (program) set(startWith(program, draft, taken));
  };
  return (
    <Editor
      kind="exporter"
      existing={existing}
      along={who.along}
      fields={fields}
      document={{ kind: "exporter", name: draft.name, labels: read?.labels ?? {}, spec }}
      close={close}
    >
      <Stale query={programs} title={t("exporters.programs_failed")} />
      <Select
        {...field("program", programs.data?.length === 0 ? t("exporters.no_programs") : undefined)}
        label={t("exporters.program")}
        data={listed ? choices : [...choices, { value: draft.program, label: draft.program }]}
        value={draft.program === "" ? null : draft.program}
        onChange={choose}
        placeholder={t("form.choose")}
        nothingFoundMessage={t("form.nothing_found")}
        searchable
        readOnly={read !== undefined || undefined}
        withAsterisk
      />
      <ObjectsSelect
        kind="host"
        label={t("exporters.hosts")}
        value={draft.hosts}
        change={(hosts) => set({ hosts })}
        field={field("hosts", t("exporters.hosts_help"))}
        required={draft.matchers.length === 0 && !draft.central}
      />
      <MatchersInput
        label={t("exporters.matchers")}
        value={draft.matchers}
        change={(matchers) => set({ matchers })}
        field={field("matchers", t("exporters.matchers_help"))}
      />
      <Checkbox
        label={t("exporters.central")}
        description={t("exporters.central_help")}
        checked={draft.central}
        onChange={({ currentTarget: { checked } }) => set({ central: checked })}
      />
      <Textarea
        {...field("parameters", t("exporters.parameters_help"))}
        label={t("exporters.parameters")}
        value={draft.parameters}
        onChange={({ currentTarget: { value } }) => set({ parameters: value })}
        autosize
        minRows={2}
        spellCheck={false}
      />
      <Textarea
        {...field("environment", t("exporters.environment_help"))}
        label={t("exporters.environment")}
        value={draft.environment}
        onChange={({ currentTarget: { value } }) => set({ environment: value })}
        autosize
        minRows={1}
        spellCheck={false}
      />
      <SecretsFields draft={draft} change={(secrets) => set({ secrets })} />
      <Fold title={t("exporters.more")} open={draft.project !== "" || draft.labels.length > 0}>
        <TextInput
          {...field("port", t("exporters.port_help"))}
          label={t("exporters.port")}
          value={draft.port}
          inputMode="numeric"
          onChange={({ currentTarget: { value } }) => set({ port: value.trim() })}
        />
        <ObjectSelect
          kind="project"
          label={t("exporters.project")}
          value={draft.project}
          change={(project) => set({ project })}
          field={field("project", t("exporters.project_help"))}
          optional
        />
        <MoveWarning project={draft.project} />
        <TagsInput
          {...field("labels", t("exporters.labels_help"))}
          label={t("exporters.labels")}
          value={draft.labels}
          onChange={(labels) => set({ labels })}
          acceptValueOnBlur
        />
      </Fold>
      {who.field}
    </Editor>
  );
}

/** One form for all types of sources; each shows what it needs. */
import { Checkbox, Select, TagsInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { SourceResource } from "../../api/sources";
import { Fold } from "../../parts/Fold";
import { Editor } from "../../parts/form/Editor";
import { ObjectSelect } from "../../parts/form/inputs";
import { TextField } from "../../parts/form/TextField";
import { type Fields, useFields } from "../../parts/form/useFields";
import { AuthorityField, LoginFields } from "../channels/LoginFields";
import { type Draft, draftOf, faultsOf, hasPort, records, specOf, types } from "./draft";

interface SourceFormProps {
  existing?: SourceResource;
  close: (name?: string) => void;
}

export function SourceForm({ existing, close }: SourceFormProps) {
  const { t } = useTranslation();
  // The version as loaded: this form's edit is based on it, whatever others save meanwhile.
  const [read] = useState(existing);
  const fields = useFields<Draft>(draftOf(read), faultsOf);
  const { draft, set, field } = fields;
  const spec = specOf(draft, read?.spec);
  return (
    <Editor
      kind="source"
      existing={existing}
      fields={fields}
      document={{ kind: "source", name: draft.name, labels: read?.labels ?? {}, spec }}
      close={close}
    >
      <Select
        label={t("sources.type")}
        data={types.map((value) => ({ value, label: t(`sources.types.${value}`) }))}
        value={draft.type}
        onChange={(value) => set({ type: types.find((type) => type === value) ?? "csv" })}
        allowDeselect={false}
      />
      {draft.type === "dns" ? <Names fields={fields} /> : <Server fields={fields} type={draft.type} />}
      <ObjectSelect
        kind="project"
        label={t("sources.project")}
        value={draft.project}
        change={(project) => set({ project })}
        field={field("project", t("sources.project_help"))}
        optional
      />
      <Text
        fields={fields}
        name="job"
        help={t(draft.type === "consul" ? "sources.job_consul_help" : "sources.job_help")}
      />
      <Text fields={fields} name="interval" help={t("sources.interval_help")} required />
      <Checkbox
        label={t("sources.prune")}
        checked={draft.prune}
        onChange={({ currentTarget: { checked } }) => set({ prune: checked })}
      />
      {draft.prune ? (
        <Text fields={fields} name="max_removed" help={t("sources.max_removed_help")} required />
      ) : null}
      {draft.type === "dns" ? null : <More fields={fields} />}
    </Editor>
  );
}

interface PartProps {
  fields: Fields<Draft>;
}

interface TextProps extends PartProps {
  name: "url" | "job" | "interval" | "max_removed" | "port" | "datacenter" | "filter";
  help?: string;
  required?: boolean;
}

/** A line of text. */
function Text({ fields, name, help, required = false }: TextProps) {
  const { t } = useTranslation();
  return (
    <TextField
      fields={fields}
      name={name}
      help={help}
      label={t(`sources.${name}`)}
      type={name === "url" ? "url" : "text"}
      autoComplete="off"
      withAsterisk={required}
    />
  );
}

function Names({ fields }: PartProps) {
  const { t } = useTranslation();
  const { draft, set, field } = fields;
  return (
    <>
      <TagsInput
        {...field("names", t("sources.names_help"))}
        label={t("sources.names")}
        value={draft.names}
        onChange={(names) => set({ names })}
        acceptValueOnBlur
        withAsterisk
      />
      <Select
        label={t("sources.record")}
        data={[...records]}
        value={draft.record}
        onChange={(value) => set({ record: records.find((record) => record === value) ?? "SRV" })}
        allowDeselect={false}
      />
      {hasPort(draft) ? <Text fields={fields} name="port" help={t("sources.port_help")} required /> : null}
    </>
  );
}

const examples = {
  csv: "https://cmdb.example/hosts.csv",
  json: "https://cmdb.example/hosts.json",
  consul: "http://consul.example:8500",
  "http-sd": "https://cmdb.example/targets",
};

function Server({ fields, type }: PartProps & { type: keyof typeof examples }) {
  const { t } = useTranslation();
  const { draft, set, field } = fields;
  return (
    <>
      <Text fields={fields} name="url" help={t("sources.url_help", { example: examples[type] })} required />
      {type === "consul" ? (
        <>
          <TagsInput
            {...field("services", t("sources.services_help"))}
            label={t("sources.services")}
            value={draft.services}
            onChange={(services) => set({ services })}
            acceptValueOnBlur
          />
          <TagsInput
            {...field("tags", t("sources.tags_help"))}
            label={t("sources.tags")}
            value={draft.tags}
            onChange={(tags) => set({ tags })}
            acceptValueOnBlur
          />
        </>
      ) : null}
      <LoginFields fields={fields} suggestion={`source ${draft.name}`} />
    </>
  );
}

function More({ fields }: PartProps) {
  const { t } = useTranslation();
  const { ca, datacenter, filter, port, type } = fields.draft;
  return (
    <Fold title={t("sources.more")} open={[ca, datacenter, filter, port].some((text) => text !== "")}>
      {type === "consul" ? (
        <>
          <Text fields={fields} name="datacenter" />
          <Text fields={fields} name="filter" help={t("sources.filter_help")} />
        </>
      ) : (
        <Text fields={fields} name="port" help={t("sources.port_help")} />
      )}
      <AuthorityField fields={fields} />
    </Fold>
  );
}

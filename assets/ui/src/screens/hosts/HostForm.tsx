/** A host's title and ownership labels, which apply to everything that runs on it. */
import { Checkbox, Select, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Objects, objects } from "../../api/objects";
import { Editor } from "../../parts/form/Editor";
import { ObjectSelect } from "../../parts/form/inputs";
import { MoveWarning } from "../../parts/form/MoveWarning";
import { useFields } from "../../parts/form/useFields";
import { useWhoGets } from "../recipients/lazy";
import {
  type Dimension,
  type DimensionValues,
  dimensions,
  dimensionValues,
  givenBy,
  labelled,
  valuesOf,
} from "./labels";

interface HostFormProps {
  existing: Objects["host"];
  close: () => void;
}

interface Draft extends DimensionValues {
  name: string;
  title: string;
  outbound: boolean;
}

const kinds = { project: "project", department: "department", owner: "contact" } as const;

export function HostForm({ existing, close }: HostFormProps) {
  const { t } = useTranslation();
  // The version as loaded: this form's edit is based on it, whatever others save meanwhile.
  const [read] = useState(existing);
  const { name, labels, spec } = read;
  const fields = useFields<Draft>(
    { name, title: spec.title ?? "", outbound: spec.outbound ?? false, ...dimensionValues(labels) },
    () => ({}),
  );
  const { draft, set, field } = fields;
  const projects = useQuery(objects("project")).data?.items ?? [];
  const who = useWhoGets(`host/${name}`, draft.project);
  const given = givenBy(projects, draft);
  const document = {
    kind: "host",
    name,
    labels: labelled(labels, draft, given),
    spec: { ...spec, title: draft.title.trim() || undefined, outbound: draft.outbound || undefined },
  };
  const input = (dimension: Dimension) => {
    const label = t(`hosts.whose.${dimension}`);
    const change = (value: string | null) => set({ [dimension]: value ?? "" });
    const said = given[dimension];
    if (said !== undefined) {
      const help = t("hosts.whose.given");
      return <TextInput key={dimension} {...field(dimension, help)} label={label} value={said} readOnly />;
    }
    if (dimension === "project" || dimension === "department" || dimension === "owner") {
      return (
        <ObjectSelect
          key={dimension}
          kind={kinds[dimension]}
          label={label}
          value={draft[dimension]}
          change={change}
          field={field(dimension, dimension === "project" ? t("hosts.whose.help") : undefined)}
          optional
        />
      );
    }
    const known = valuesOf(projects, dimension);
    const value = draft[dimension];
    return (
      <Select
        key={dimension}
        {...field(dimension, known.length === 0 ? t("hosts.whose.unknown") : undefined)}
        label={label}
        data={value === "" || known.includes(value) ? known : [...known, value]}
        value={value === "" ? null : value}
        onChange={change}
        placeholder={t("form.none")}
        clearable
        clearButtonProps={{ "aria-label": t("action.clear") }}
      />
    );
  };
  return (
    <Editor
      kind="host"
      existing={existing}
      along={who.along}
      fields={fields}
      document={document}
      close={close}
    >
      {dimensions.map(input)}
      <MoveWarning project={draft.project} />
      <Checkbox
        label={t("hosts.outbound")}
        description={t("hosts.outbound_help")}
        checked={draft.outbound}
        onChange={({ currentTarget: { checked } }) => set({ outbound: checked })}
      />
      {who.field}
    </Editor>
  );
}

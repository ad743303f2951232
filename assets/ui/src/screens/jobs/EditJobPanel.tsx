/** The form of a job in a drawer. */
import { Checkbox, Select } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Objects } from "../../api/objects";
import { Editor } from "../../parts/form/Editor";
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import { first, isDuration } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import { useFields } from "../../parts/form/useFields";
import { zones } from "../../parts/zones";
import { useWhoGets } from "../recipients/lazy";

export default function EditJobPanel({ name, close }: { name: string; close: () => void }) {
  return (
    <ObjectPanel kind="job" name={name} title={name} close={close}>
      {(existing) => (existing ? <JobForm existing={existing} close={close} /> : null)}
    </ObjectPanel>
  );
}

function JobForm({ existing, close }: { existing: Objects["job"]; close: () => void }) {
  const { t } = useTranslation();
  const [{ name, labels, spec }] = useState(existing);
  const { schedule, title = "", zone = "", push } = spec;
  const limits = { max_series: String(push?.max_series ?? 100_000), expiry: push?.expiry ?? "2d" };
  const fields = useFields(
    {
      name,
      title,
      schedule,
      zone,
      host: spec.host ?? "",
      grace: spec.grace ?? "1h",
      renew: false,
      ...limits,
    },
    (draft) => ({
      schedule: first([draft.schedule.trim() !== "", "required"]),
      grace: first([isDuration(draft.grace), "duration"]),
      max_series: first([/^[1-9]\d{0,6}$/.test(draft.max_series), "number"]),
      expiry: first([isDuration(draft.expiry), "duration"]),
    }),
  );
  const { draft, set } = fields;
  const who = useWhoGets(`job/${name}`, "");
  const changed = {
    title: draft.title.trim() || undefined,
    schedule: draft.schedule.trim(),
    zone: draft.zone || undefined,
    grace: draft.grace,
    host: draft.host.trim() || undefined,
    generation: draft.renew ? (spec.generation ?? 0) + 1 : spec.generation,
    push: push ? { max_series: Number(draft.max_series), expiry: draft.expiry } : undefined,
  };
  const document = { kind: "job", name, labels, spec: { ...spec, ...changed } };
  return (
    <Editor
      kind="job"
      existing={existing}
      along={who.along}
      fields={fields}
      document={document}
      close={() => close()}
    >
      <TextField fields={fields} name="schedule" label={t("jobs.schedule")} help={t("jobs.schedule_help")} />
      <Select
        label={t("jobs.zone")}
        data={[...new Set([...zones(), draft.zone || "UTC"])]}
        value={draft.zone || "UTC"}
        onChange={(value) => set({ zone: value ?? "" })}
        searchable
      />
      <TextField fields={fields} name="grace" label={t("jobs.grace")} help={t("jobs.grace_help")} />
      <TextField fields={fields} name="host" label={t("jobs.host")} help={t("jobs.host_help")} />
      {push ? (
        <>
          <TextField
            fields={fields}
            name="max_series"
            label={t("jobs.max_series")}
            help={t("jobs.max_series_help")}
          />
          <TextField fields={fields} name="expiry" label={t("jobs.expiry")} />
        </>
      ) : null}
      <Checkbox
        label={t(push ? "jobs.renew_token" : "jobs.renew")}
        checked={draft.renew}
        onChange={({ currentTarget: { checked } }) => set({ renew: checked })}
      />
      {who.field}
    </Editor>
  );
}

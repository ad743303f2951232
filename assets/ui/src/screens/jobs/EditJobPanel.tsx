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
  const { schedule, title = "", zone = "" } = spec;
  const fields = useFields(
    { name, title, schedule, zone, grace: spec.grace ?? "1h", renew: false },
    (draft) => ({
      schedule: first([draft.schedule.trim() !== "", "required"]),
      grace: first([isDuration(draft.grace), "duration"]),
    }),
  );
  const { draft, set } = fields;
  const changed = {
    title: draft.title.trim() || undefined,
    schedule: draft.schedule.trim(),
    zone: draft.zone || undefined,
    grace: draft.grace,
    generation: draft.renew ? (spec.generation ?? 0) + 1 : spec.generation,
  };
  const document = { kind: "job", name, labels, spec: { ...spec, ...changed } };
  return (
    <Editor kind="job" existing={existing} fields={fields} document={document} close={() => close()}>
      <TextField fields={fields} name="schedule" label={t("jobs.schedule")} help={t("jobs.schedule_help")} />
      <Select
        label={t("jobs.zone")}
        data={[...new Set([...zones(), draft.zone || "UTC"])]}
        value={draft.zone || "UTC"}
        onChange={(value) => set({ zone: value ?? "" })}
        searchable
      />
      <TextField fields={fields} name="grace" label={t("jobs.grace")} help={t("jobs.grace_help")} />
      <Checkbox
        label={t("jobs.renew")}
        checked={draft.renew}
        onChange={({ currentTarget: { checked } }) => set({ renew: checked })}
      />
    </Editor>
  );
}

/** Where metrics are kept for years: `settings.storage` as a form. */
import { Select, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create, replace } from "../../api/changes";
import { type Objects, objects } from "../../api/objects";
import { status } from "../../api/queries";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { Row } from "../../parts/form/Row";
import { StartAgain } from "../../parts/form/StartAgain";
import { TextField } from "../../parts/form/TextField";
import { useEditConflict } from "../../parts/form/useEditConflict";
import { useFields } from "../../parts/form/useFields";
import { Loading } from "../../parts/Loading";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { S3Fields } from "./S3Fields";
import {
  placeOf,
  placeTypes,
  type StorageDraft,
  storageDraft,
  storageFaults,
  storageOf,
} from "./storageDraft";
import { TryStorage } from "./TryStorage";

export default function StorageForm({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const query = useQuery(objects("settings"));
  const nodes = useQuery(status());
  const settings = query.data?.items[0];
  return (
    <Panel title={t("cluster.storage.title")} close={close}>
      <Stale query={query.error ? query : nodes} title={t("cluster.storage.failed")} />
      {query.data && nodes.data ? (
        <StartAgain>
          <Form existing={settings} nNodes={nodes.data.nodes.length} close={close} />
        </StartAgain>
      ) : query.error || nodes.error ? null : (
        <Loading />
      )}
    </Panel>
  );
}

type Time = "raw" | "five_minutes" | "one_hour" | "local_retention";

interface FormProps {
  existing: Objects["settings"] | undefined;
  nNodes: number;
  close: () => void;
}

function Form({ existing, nNodes, close }: FormProps) {
  const { t } = useTranslation();
  const fields = useFields(storageDraft(existing?.spec.storage, nNodes), storageFaults);
  const { draft, set, field, settle } = fields;
  const [dialogOpen, setDialogOpen] = useState(false);
  const { document, notice, decided } = useEditConflict(existing, {
    kind: "settings",
    name: "default",
    labels: existing?.labels ?? {},
    spec: { ...existing?.spec, storage: storageOf(draft) },
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (decided() && settle()) setDialogOpen(true);
  };
  const time = (name: Time) => (
    <TextField
      fields={fields}
      name={name}
      help={t(`cluster.storage.${name}_help`)}
      label={t(`cluster.storage.${name}`)}
    />
  );
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {notice}
        <Text size="sm">{t("cluster.storage.form_lead")}</Text>
        <Select
          {...field("type")}
          label={t("cluster.storage.where")}
          data={placeTypes.map((value) => ({ value, label: t(`cluster.storage.type.${value}`) }))}
          value={draft.type}
          allowDeselect={false}
          onChange={(type) => set({ type: (type ?? "s3") as StorageDraft["type"] })}
        />
        {draft.type === "s3" ? <S3Fields fields={fields} /> : null}
        {draft.type === "directory" ? (
          <TextField
            fields={fields}
            name="directory"
            help={t("cluster.storage.directory_help")}
            label={t("cluster.storage.directory")}
            withAsterisk
          />
        ) : null}
        {draft.type === "site" ? (
          <>
            <Text size="sm">{t("cluster.storage.site_lead")}</Text>
            <TextField
              fields={fields}
              name="size_gib"
              help={t("cluster.storage.size_help")}
              label={t("cluster.storage.size")}
              inputMode="numeric"
              withAsterisk
            />
          </>
        ) : null}
        {draft.type === "none" ? null : (
          <>
            {/* The nodes make it once it is saved. */}
            {draft.type === "site" ? null : <TryStorage place={placeOf(draft)} settle={settle} />}
            <Row>
              {time("raw")}
              {time("five_minutes")}
            </Row>
            <Row>
              {time("one_hour")}
              {time("local_retention")}
            </Row>
          </>
        )}
        <FormButtons cancel={close} />
      </Stack>
      {dialogOpen ? (
        <ApplyDialog
          confirm
          title={t("cluster.storage.save_title")}
          // Without the revision, the plan would keep the storage that this form removes.
          documents={[existing ? { ...document, if_match: existing.revision } : document]}
          said={t("cluster.storage.saved")}
          write={(why) =>
            existing
              ? replace("settings", document, existing.revision, why)
              : create("settings", document, why)
          }
          close={() => setDialogOpen(false)}
          done={close}
        />
      ) : null}
    </form>
  );
}

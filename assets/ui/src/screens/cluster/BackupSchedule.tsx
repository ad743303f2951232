/** `settings.backups` as a form. A bucket can only be declared in a file; the form preserves it. */
import { Stack, TextInput } from "@mantine/core";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { apply, plan } from "../../api/changes";
import { Problem } from "../../api/http";
import { setSecret } from "../../api/notifications";
import { type Objects, objects } from "../../api/objects";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { Row } from "../../parts/form/Row";
import { Loading } from "../../parts/Loading";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { settingsWith } from "../first/settings";
import { isLongEnough, PassphraseField } from "./PassphraseField";

export function BackupSchedule({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const query = useQuery(objects("settings"));
  return (
    <Dialog opened title={t("cluster.backups.schedule_title")} close={close} size={520}>
      <Stale query={query} title={t("cluster.backups.failed")} />
      {query.data ? <Form existing={query.data.items[0]} close={close} /> : query.error ? null : <Loading />}
    </Dialog>
  );
}

function Form({ existing, close }: { existing: Objects["settings"] | undefined; close: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const before = existing?.spec.backups;
  const [passphrase, setPassphrase] = useState("");
  const [draft, setDraft] = useState({
    every: before?.every ?? "1d",
    keep: String(before?.keep ?? 7),
    directory: before?.directory ?? "",
  });
  const save = useMutation({
    mutationFn: async () => {
      const name = before?.passphrase_secret ?? "backup-passphrase";
      const backups = {
        ...before,
        passphrase_secret: name,
        every: draft.every.trim(),
        // Non-numeric input stays text, so that the server rejects it and names the key.
        keep: /^\d+$/.test(draft.keep.trim()) ? Number(draft.keep) : draft.keep,
        directory: draft.directory.trim() || undefined,
      };
      const secret = before ? [] : [{ kind: "secret", name, spec: {} }];
      const settings = settingsWith(existing, { backups });
      // Validate first: a rejected form must not change the passphrase, and the first backup needs its value.
      await plan([...secret, settings]);
      if (!before) await apply(secret);
      if (passphrase !== "") await setSecret(name, passphrase);
      await apply([settings]);
    },
    onSuccess: close,
    onSettled: () => queries.invalidateQueries(),
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    save.mutate();
  };
  const mistakes = save.error instanceof Problem ? save.error.errors : [];
  const mistakeOf = (name: string) => mistakes.find(({ path }) => path.endsWith(`/backups/${name}`))?.message;
  const field = (name: keyof typeof draft) => (
    <TextInput
      label={t(`cluster.backups.${name}`)}
      description={t(`cluster.backups.${name}_help`)}
      value={draft[name]}
      error={mistakeOf(name)}
      onChange={({ currentTarget }) => setDraft({ ...draft, [name]: currentTarget.value })}
    />
  );
  const hasPassphrase = isLongEnough(passphrase) || (before && passphrase === "");
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {save.error && !Object.keys(draft).some(mistakeOf) ? <ProblemBox error={save.error} /> : null}
        <PassphraseField
          value={passphrase}
          change={setPassphrase}
          placeholder={before ? t("cluster.backups.unchanged") : undefined}
        />
        <Row>
          {field("every")}
          {field("keep")}
        </Row>
        {before?.s3 ? null : field("directory")}
        <FormButtons cancel={close} loading={save.isPending} disabled={!hasPassphrase} />
      </Stack>
    </form>
  );
}

/** A new backup as a file. */
import { Stack } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { fetchBackup } from "../../api/backups";
import { Dialog } from "../../parts/Dialog";
import { download } from "../../parts/download";
import { FormButtons } from "../../parts/form/FormButtons";
import { ProblemBox } from "../../parts/Problem";
import { isLongEnough, PassphraseField } from "./PassphraseField";

export function BackupDownload({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const [passphrase, setPassphrase] = useState("");
  const save = useMutation({
    mutationFn: fetchBackup,
    onSuccess: (file) => {
      const day = new Date().toISOString().slice(0, 10);
      download(`watchkeep-${day}.wkbackup`, file, "application/octet-stream");
      close();
    },
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    save.mutate(passphrase);
  };
  return (
    <Dialog opened title={t("cluster.backups.download_title")} close={close} size={480}>
      <form onSubmit={submit} noValidate>
        <Stack gap="md">
          {save.error ? <ProblemBox error={save.error} /> : null}
          <PassphraseField value={passphrase} change={setPassphrase} />
          <FormButtons cancel={close} loading={save.isPending} disabled={!isLongEnough(passphrase)}>
            {t("cluster.backups.download")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

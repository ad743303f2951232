/** Sends a new binary or bundle to the cluster, and starts the upgrade. */
import { Button, Checkbox, FileButton, Group, Stack, Text } from "@mantine/core";
import { IconUpload } from "@tabler/icons-react";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { sendUpgradeFile, startUpgrade } from "../../api/upgrade";
import { useMayEverywhere } from "../../app/session";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { binaryBytes } from "../../parts/number";
import { ProblemBox } from "../../parts/Problem";

export function StartUpgrade() {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  if (!useMayEverywhere("admin")) return null;
  return (
    <>
      <Button
        variant="default"
        leftSection={<IconUpload size={16} aria-hidden />}
        onClick={() => setOpen(true)}
      >
        {t("cluster.upgrade.start")}
      </Button>
      {isOpen ? <Form close={() => setOpen(false)} /> : null}
    </>
  );
}

function Form({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const [file, setFile] = useState<File | null>(null);
  const [rehearsal, setRehearsal] = useState(false);
  const start = useMutation({
    mutationFn: async (chosen: File) => {
      const { binary, programs } = await sendUpgradeFile(chosen, rehearsal);
      if (binary) await startUpgrade(binary.sha256, rehearsal);
      return { binary, added: programs?.added ?? [] };
    },
    // The page shows the progress of a binary.
    onSuccess: ({ binary }) => binary && close(),
    onSettled: () => queries.invalidateQueries({ queryKey: ["upgrade"] }),
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (file) start.mutate(file);
  };
  const names = start.data?.added.join(", ");
  const outcome = !names ? "nothing_new" : rehearsal ? "would_add" : "added";
  return (
    <Dialog opened title={t("cluster.upgrade.start")} close={close} size={520}>
      <form onSubmit={submit} onChange={() => start.reset()} noValidate>
        <Stack gap="md">
          {start.error ? <ProblemBox error={start.error} /> : null}
          <Text size="sm">{t("cluster.upgrade.start_lead")}</Text>
          <Group gap="sm">
            <FileButton onChange={setFile} disabled={start.isPending}>
              {(props) => (
                <Button {...props} variant="default" data-autofocus>
                  {t("cluster.upgrade.choose")}
                </Button>
              )}
            </FileButton>
            {file ? <Text size="sm">{`${file.name} · ${binaryBytes(file.size)}`}</Text> : null}
          </Group>
          <Checkbox
            label={t("cluster.upgrade.rehearse")}
            checked={rehearsal}
            disabled={start.isPending}
            onChange={({ currentTarget }) => setRehearsal(currentTarget.checked)}
          />
          <Text size="sm" role="status">
            {start.isPending ? t("cluster.upgrade.sending") : null}
            {start.data ? t(`cluster.upgrade.${outcome}`, { names }) : null}
          </Text>
          <FormButtons cancel={close} loading={start.isPending} disabled={!file || start.isSuccess}>
            {t("cluster.upgrade.begin")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

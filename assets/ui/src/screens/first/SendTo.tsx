/**
 * Sets the default receiver. If nobody can be reached yet, a channel is described first, and both are saved in one
 * change.
 */
import { Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { Loading } from "../../parts/Loading";
import { ChannelFormInside } from "../channels/ChannelForm";
import { receiverOf } from "./me";
import { RecipientFields } from "./RecipientFields";
import { toldByDefault } from "./settings";
import { useRecipient } from "./useRecipient";

export default function SendTo({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const who = useRecipient();
  const settings = useQuery(objects("settings"));
  const [missing, setMissing] = useState(false);
  const [dialogOpen, setDialogOpen] = useState(false);
  const declared = settings.data?.items[0];
  const { reached } = who;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    // Ignore the submit of a form in a nested dialog.
    event.stopPropagation();
    if (reached) setDialogOpen(true);
    else setMissing(true);
  };
  return (
    <Dialog opened title={t("first.step.told")} close={close} size={640}>
      {!who.ready || settings.isLoading ? (
        <Loading rows={4} />
      ) : who.receivers.length === 0 && !who.byMail ? (
        <ChannelFormInside
          along={(channel) => {
            const receiver = receiverOf(channel, []);
            return [receiver, toldByDefault(declared, receiver.name)];
          }}
          close={close}
        />
      ) : (
        <form onSubmit={submit} noValidate>
          <Stack gap="md">
            <Text size="sm">{t("first.why.told")}</Text>
            <RecipientFields who={who} label={t("first.who.label")} missing={missing} />
            <FormButtons cancel={close} />
          </Stack>
        </form>
      )}
      {dialogOpen && reached ? (
        <ApplyDialog
          title={t("first.step.told")}
          documents={[...reached.documents, toldByDefault(declared, reached.receiver)]}
          said={t("first.told_said", { told: reached.title })}
          close={() => setDialogOpen(false)}
          done={close}
        />
      ) : null}
    </Dialog>
  );
}

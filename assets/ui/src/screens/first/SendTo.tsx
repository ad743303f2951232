/**
 * Where alerts go that nobody has said more about. Where nobody can be reached yet, the way there is
 * described first, and all of it is one change.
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
  const [asked, setAsked] = useState(false);
  const declared = settings.data?.items[0];
  const { reached } = who;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    // A form in a dialog over this one is its own.
    event.stopPropagation();
    if (reached) setAsked(true);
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
      {asked && reached ? (
        <ApplyDialog
          title={t("first.step.told")}
          documents={[...reached.documents, toldByDefault(declared, reached.receiver)]}
          said={t("first.told_said", { told: reached.title })}
          close={() => setAsked(false)}
          done={close}
        />
      ) : null}
    </Dialog>
  );
}

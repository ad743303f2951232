/** Chooses the default recipients. A cluster's first channel becomes the default in the change that adds it. */
import { Stack } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { DEFAULT } from "../../api/recipients";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { Loading } from "../../parts/Loading";
import { ProblemBox } from "../../parts/Problem";
import { ChannelFormInside } from "../channels/ChannelForm";
import { RecipientFields } from "./RecipientFields";
import { useRecipient } from "./useRecipient";

const byDefault = (first: string[]) => [{ subject: DEFAULT, recipients: { first } }];

export default function SendTo({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const who = useRecipient();
  const [showsErrors, showErrors] = useState(false);
  const chosen = useMutation({ mutationFn: who.resolve });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (who.isComplete) chosen.mutate();
    else showErrors(true);
  };
  return (
    <Dialog opened title={t("first.step.told")} close={close} size={640}>
      {!who.isReady ? (
        <Loading rows={4} />
      ) : who.hasChannel ? (
        <form onSubmit={submit} noValidate>
          <Stack gap="md">
            {chosen.error ? <ProblemBox error={chosen.error} /> : null}
            <RecipientFields who={who} project="" help={t("first.why.told")} showsErrors={showsErrors} />
            <FormButtons cancel={close} loading={chosen.isPending} />
          </Stack>
        </form>
      ) : (
        <ChannelFormInside along={({ name }) => byDefault([`channel/${name}`])} close={close} />
      )}
      {chosen.data ? (
        <ApplyDialog
          title={t("first.step.told")}
          documents={byDefault(chosen.data.ids)}
          said={t("first.told_said", { told: chosen.data.title })}
          close={chosen.reset}
          done={close}
        />
      ) : null}
    </Dialog>
  );
}

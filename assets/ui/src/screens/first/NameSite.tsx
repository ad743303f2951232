/** The name of the site: on every page, and in messages to people who look after several. */
import { Stack, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { settingsWith } from "./settings";

export default function NameSite({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const settings = useQuery(objects("settings"));
  const [name, setName] = useState("");
  const [dialogOpen, setDialogOpen] = useState(false);
  const site = name.trim();
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (site !== "" && settings.data) setDialogOpen(true);
  };
  return (
    <Dialog opened title={t("first.step.name")} close={close}>
      <form onSubmit={submit} noValidate>
        <Stack gap="md">
          <TextInput
            label={t("first.name.label")}
            description={t("first.name.help")}
            placeholder={t("first.name.placeholder")}
            value={name}
            maxLength={80}
            data-autofocus
            onChange={({ currentTarget: { value } }) => setName(value)}
          />
          <FormButtons cancel={close} disabled={site === "" || !settings.data} />
        </Stack>
      </form>
      {dialogOpen ? (
        <ApplyDialog
          title={t("first.step.name")}
          documents={[settingsWith(settings.data?.items[0], { site })]}
          said={t("first.name.said", { name: site })}
          close={() => setDialogOpen(false)}
          done={close}
        />
      ) : null}
    </Dialog>
  );
}

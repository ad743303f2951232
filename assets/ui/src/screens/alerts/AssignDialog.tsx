/** Asks to whom an alert is given. */
import { Button, Stack } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Dialog } from "../../parts/Dialog";
import { ObjectSelect } from "../../parts/form/inputs";

interface GiveToProps {
  give: (contact: string) => void;
  close: () => void;
}

export default function AssignDialog({ give, close }: GiveToProps) {
  const { t } = useTranslation();
  const [to, setTo] = useState("");
  return (
    <Dialog opened title={t("alerts.care.give_title")} close={close}>
      <Stack gap="md">
        <ObjectSelect kind="contact" label={t("alerts.care.give_to")} value={to} change={setTo} />
        <Button disabled={to === ""} onClick={() => give(to)}>
          {t("alerts.care.give_this")}
        </Button>
      </Stack>
    </Dialog>
  );
}

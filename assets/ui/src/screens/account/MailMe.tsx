/** The button with which anyone subscribes to alerts and reports. */
import { Button } from "@mantine/core";
import { IconMail } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { texts } from "../../app/i18n";

const MailMeDialog = lazy(async () => (await Promise.all([import("./MailMeDialog"), texts("people")]))[0]);

export function MailMe() {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button
        variant="default"
        leftSection={<IconMail size={16} aria-hidden />}
        onClick={() => setOpen(true)}
      >
        {t("action.mail_me")}
      </Button>
      <Suspense>{isOpen ? <MailMeDialog close={() => setOpen(false)} /> : null}</Suspense>
    </>
  );
}

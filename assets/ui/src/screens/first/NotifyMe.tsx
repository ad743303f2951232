/** The "Notify me…" button for the current subject. Its dialog is loaded on demand. */
import { Button } from "@mantine/core";
import { IconBellPlus } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";

const AlertPresets = lazy(async () => {
  const [module] = await Promise.all([import("./AlertPresets"), texts("first", "recipients")]);
  return { default: module.AlertPresets };
});

interface NotifyMeProps {
  /** The subject's labels; empty for everything. */
  place: { [label: string]: string | undefined };
  size?: string;
  variant?: string;
}

export function NotifyMe({ place, size = "xs", variant = "default" }: NotifyMeProps) {
  const { t } = useTranslation();
  const may = [useMayChange("rule-group"), useMayChange("route")].every(Boolean);
  const [dialogOpen, setDialogOpen] = useState(false);
  if (!may) return null;
  return (
    <>
      <Button
        size={size}
        variant={variant}
        leftSection={<IconBellPlus size={15} aria-hidden />}
        onClick={() => setDialogOpen(true)}
      >
        {t("action.notify")}
      </Button>
      {dialogOpen ? <NotifyMeDialog place={place} close={() => setDialogOpen(false)} /> : null}
    </>
  );
}

export function NotifyMeDialog({ place, close }: Pick<NotifyMeProps, "place"> & { close: () => void }) {
  const labels = Object.entries(place).flatMap(([name, value]) => (value ? [[name, value]] : []));
  return (
    <Suspense>
      <AlertPresets place={Object.fromEntries(labels)} close={close} />
    </Suspense>
  );
}

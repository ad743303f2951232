/** Opens the status pages from the list of monitors. */
import { Button } from "@mantine/core";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";

const PagesDialog = lazy(async () => (await Promise.all([import("./PagesDialog"), texts("publish")]))[0]);

export function StatusPagesButton({ selected }: { selected: Monitor[] }) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  if (!useMayChange("status-page")) return null;
  return (
    <>
      <Button variant="default" onClick={() => setOpen(true)}>
        {t("monitors.status_page")}
      </Button>
      <Suspense>{isOpen ? <PagesDialog selected={selected} close={() => setOpen(false)} /> : null}</Suspense>
    </>
  );
}

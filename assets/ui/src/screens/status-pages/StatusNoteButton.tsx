/** On the page of a published monitor: writes a note for the public. */
import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { statusPages } from "../../api/statusPages";
import { texts } from "../../app/i18n";
import { useMayChange, useMayChangeShared } from "../../app/session";

const NoteDialog = lazy(async () => (await Promise.all([import("./NoteDialog"), texts("publish")]))[0]);

export function StatusNoteButton({ monitor }: { monitor: string }) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  const [mayOwn, mayShared] = [useMayChange("status-page"), useMayChangeShared("status-page")];
  const { data } = useQuery({ ...statusPages(), enabled: mayOwn });
  const pages = (data?.items ?? []).filter(
    (it) => it.monitors.includes(monitor) && (mayShared || it.project),
  );
  if (pages.length === 0) return null;
  return (
    <>
      <Button variant="default" onClick={() => setOpen(true)}>
        {t("monitors.write_note")}
      </Button>
      <Suspense>{isOpen ? <NoteDialog pages={pages} close={() => setOpen(false)} /> : null}</Suspense>
    </>
  );
}

/** Keys that work on every screen: `g` and a letter goes somewhere, `?` lists what there is. */
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { listen, useKeys } from "./keys";
import { useSections } from "./sections";

const KeysDialog = lazy(() => import("./KeysDialog"));

export function GoKeys() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const [open, setOpen] = useState(false);
  useEffect(listen, []);
  const pages = useSections().sections.flatMap((section) => section.pages);
  useKeys([
    { key: "?", text: t("keys.help"), act: () => setOpen(true) },
    ...pages
      .filter(({ key }) => key)
      .map(({ key, to, title }) => ({
        key: `g ${key}`,
        text: t("keys.go", { screen: t(title) }),
        act: () => void navigate({ to }),
      })),
  ]);
  if (!open) return null;
  return (
    <Suspense>
      <KeysDialog close={() => setOpen(false)} />
    </Suspense>
  );
}

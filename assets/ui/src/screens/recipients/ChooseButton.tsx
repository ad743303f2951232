import { Button } from "@mantine/core";
import { lazy, Suspense, useState } from "react";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import type { ChoiceDialogProps } from "./ChoiceDialog";

const ChoiceDialog = lazy(
  async () => (await Promise.all([import("./ChoiceDialog"), texts("recipients")]))[0],
);

export function ChooseButton({ text, ...props }: Omit<ChoiceDialogProps, "close"> & { text: string }) {
  const [isOpen, setOpen] = useState(false);
  if (!useMayChange("policy")) return null;
  return (
    <>
      <Button size="xs" variant="default" onClick={() => setOpen(true)}>
        {text}
      </Button>
      <Suspense>{isOpen ? <ChoiceDialog {...props} close={() => setOpen(false)} /> : null}</Suspense>
    </>
  );
}

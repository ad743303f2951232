/** Creates an object for a field to choose, without leaving the form. */
import { Button } from "@mantine/core";
import { IconPlus } from "@tabler/icons-react";
import { type ReactNode, Suspense, useState } from "react";
import { Dialog } from "../Dialog";
import { useReadOnly } from "./ReadOnly";

interface AddInlineProps {
  /** The button's label and the dialog's title. */
  text: string;
  added: (name: string) => void;
  /** The new object's form; closes with the created name. */
  form: (close: (name?: string) => void) => ReactNode;
}

export function AddInline({ text, added, form }: AddInlineProps) {
  const [open, setOpen] = useState(false);
  const fixed = useReadOnly();
  const close = (name?: string) => {
    setOpen(false);
    if (name !== undefined) added(name);
  };
  if (fixed) return null;
  return (
    <>
      <Button
        variant="subtle"
        size="compact-sm"
        style={{ alignSelf: "start" }}
        leftSection={<IconPlus size={15} aria-hidden />}
        onClick={() => setOpen(true)}
      >
        {text}
      </Button>
      {open ? (
        // Outside the dialog, which focuses its content when it opens.
        <Suspense>
          <Dialog opened title={text} close={() => close()} size={640}>
            {form(close)}
          </Dialog>
        </Suspense>
      ) : null}
    </>
  );
}

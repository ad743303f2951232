/** Buttons of a list within a form: one row more, and away with one. */
import { ActionIcon, Button, type ButtonProps } from "@mantine/core";
import { IconPlus, IconTrash } from "@tabler/icons-react";
import type { ReactNode } from "react";
import { useReadOnly } from "./ReadOnly";

interface AddRowProps {
  size?: ButtonProps["size"];
  add: () => void;
  children: ReactNode;
}

export const AddRow = ({ size = "xs", add, children }: AddRowProps) =>
  useReadOnly() ? null : (
    <Button
      variant="default"
      size={size}
      style={{ alignSelf: "start", justifySelf: "start" }}
      leftSection={<IconPlus size={15} aria-hidden />}
      onClick={add}
    >
      {children}
    </Button>
  );

interface RemoveRowProps {
  /** Says which, for those who do not see it. */
  label: string;
  size?: number;
  remove: () => void;
}

export const RemoveRow = ({ label, size, remove }: RemoveRowProps) =>
  useReadOnly() ? null : (
    <ActionIcon variant="subtle" color="gray" size={size} aria-label={label} onClick={remove}>
      <IconTrash size={16} aria-hidden />
    </ActionIcon>
  );

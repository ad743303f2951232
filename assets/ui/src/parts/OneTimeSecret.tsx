/** Shows a secret once: a password, a token, or a command that contains one. */
import { Button, Group, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { CopyButton } from "./Copy";
import style from "./OneTimeSecret.module.css";

interface ShownProps {
  text: string;
  /** Shown before the text. */
  first?: ReactNode;
  secret: string;
  /** What to do with it. */
  note: string;
  close: () => void;
}

/** A text to copy verbatim. */
export function CopyableText({ value }: { value: string }) {
  return (
    <div className={style.shown}>
      <pre>
        <code>{value}</code>
      </pre>
      <CopyButton value={value} />
    </div>
  );
}

export function OneTimeSecret({ text, first, secret, note, close }: ShownProps) {
  const { t } = useTranslation();
  return (
    <Stack gap="sm">
      {first}
      <Text size="sm">{text}</Text>
      <CopyableText value={secret} />
      <Text size="sm" c="dimmed">
        {note}
      </Text>
      <Group justify="flex-end">
        {/* The form that had the focus is gone. */}
        <Button ref={(button: HTMLButtonElement | null) => button?.focus()} onClick={close}>
          {t("action.done")}
        </Button>
      </Group>
    </Stack>
  );
}

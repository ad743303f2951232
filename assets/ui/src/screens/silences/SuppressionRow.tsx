/** One reason why alerts notify nobody: a silence, a maintenance or a dependency. */
import { Button, Group, Stack, Text } from "@mantine/core";
import { type ComponentProps, type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApplyDialog } from "../../parts/ApplyDialog";

interface SuppressionRowProps {
  kind: "silence" | "maintenance" | "dependency";
  title: string;
  chip?: ReactNode;
  /** Empty ones are left out. */
  notes: (string | false | undefined)[];
  actions: ReactNode;
  children: ReactNode;
}

export function SuppressionRow({ kind, title, chip, notes, actions, children }: SuppressionRowProps) {
  const { t } = useTranslation();
  return (
    <tr>
      <td data-break>
        <Group justify="space-between" gap="xs" py={4} role="group" aria-label={title}>
          <Stack gap={2} miw={0} flex="1 1 220px">
            <Group gap="xs">
              <b>{title}</b>
              {chip}
            </Group>
            {children}
            <Text size="xs" c="dimmed">
              {[t(`kind.${kind}`), ...notes].filter(Boolean).join(" · ")}
            </Text>
          </Stack>
          <Group gap={6}>{actions}</Group>
        </Group>
      </td>
    </tr>
  );
}

export function DeleteButton(dialog: Omit<ComponentProps<typeof ApplyDialog>, "close" | "done">) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  return (
    <>
      <Button size="compact-sm" variant="default" onClick={() => setOpen(true)}>
        {t("action.delete")}
      </Button>
      {isOpen ? <ApplyDialog {...dialog} close={close} done={close} /> : null}
    </>
  );
}

/** A form's Cancel and Save buttons. */
import { Button, type ButtonProps, Group } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";

interface FormButtonsProps extends Pick<ButtonProps, "disabled" | "leftSection" | "loading"> {
  cancel: () => void;
  /** The submit button's label; "Save" by default. */
  children?: ReactNode;
}

export function FormButtons({ cancel, children, ...submit }: FormButtonsProps) {
  const { t } = useTranslation();
  return (
    <Group justify="flex-end">
      <Button variant="default" onClick={cancel}>
        {t("action.cancel")}
      </Button>
      <Button type="submit" {...submit}>
        {children ?? t("action.save")}
      </Button>
    </Group>
  );
}

/**
 * Replaces a screen or drawer that failed to render. The rest of the page keeps working, and a bug is shown as such,
 * with the details to report.
 */
import { Alert, Button, Group, Text } from "@mantine/core";
import { IconBug } from "@tabler/icons-react";
import type { ErrorComponentProps } from "@tanstack/react-router";
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { boot } from "./boot";

export function ScreenError({ error, reset }: ErrorComponentProps) {
  const { t } = useTranslation();
  const place = useRef<HTMLDivElement>(null);
  // A drawer sits below its list. The braces matter: some browsers return a promise here, which React would take for a
  // clean-up.
  useEffect(() => {
    place.current?.scrollIntoView({ block: "nearest" });
  }, []);
  return (
    <Alert
      ref={place}
      color="red"
      variant="outline"
      role="alert"
      icon={<IconBug aria-hidden />}
      title={t("broken.title")}
    >
      <Text size="sm">{t("broken.text")}</Text>
      <Text size="sm" my="xs">
        <code>{`Watchkeep ${boot.version}: ${error instanceof Error ? error.message || error.name : String(error)}`}</code>
      </Text>
      <Group gap="xs">
        <Button size="xs" variant="default" onClick={reset}>
          {t("action.retry")}
        </Button>
        <Button size="xs" variant="default" onClick={() => window.location.reload()}>
          {t("broken.reload")}
        </Button>
      </Group>
    </Alert>
  );
}

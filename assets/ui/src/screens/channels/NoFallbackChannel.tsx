/** Warns that there is no fallback if the only channel fails. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { overview } from "../../api/overview";

export function NoFallbackChannel() {
  const { t } = useTranslation();
  const lacking = useQuery(overview({}, { limit: 1 })).data?.lacking;
  return lacking ? (
    <Text size="sm" c="dimmed">
      {t(`channels.lacking.${lacking}`)}
    </Text>
  ) : null;
}

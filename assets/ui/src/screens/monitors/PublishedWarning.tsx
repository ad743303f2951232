/** Names the monitors that a status page loses when they are moved or removed. */
import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { statusPages } from "../../api/statusPages";

const NAMED = 20;

export function namesOf(monitors: Monitor[]) {
  const names = monitors
    .slice(0, NAMED)
    .map(({ title }) => title)
    .join(", ");
  return monitors.length > NAMED ? `${names} (+${monitors.length - NAMED})` : names;
}

export function PublishedWarning({ monitors, isMove }: { monitors: Monitor[]; isMove?: boolean }) {
  const { t } = useTranslation();
  const { data } = useQuery(statusPages());
  // A page without a project keeps a monitor that moves.
  const ids = new Set(data?.items.filter((page) => !isMove || page.project).flatMap((page) => page.monitors));
  const published = monitors.filter(({ id }) => ids.has(id));
  if (published.length === 0) return null;
  return (
    <Alert color="gray" role="note">
      {t("monitors.published_warning", { names: namesOf(published) })}
    </Alert>
  );
}

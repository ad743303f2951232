/** Acknowledges an alert with one tap, and silences it with two. */
import { Button, Menu } from "@mantine/core";
import { IconBellOff, IconUserCheck } from "@tabler/icons-react";
import { useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { acknowledge } from "../../api/alertActions";
import { create } from "../../api/changes";
import type { Alert } from "../../api/types";
import { useMayChange } from "../../app/session";
import { matchersOf } from "../../parts/matchers";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { documentOf, freshName } from "../silences/silence";
import { useAlertAction } from "./useAlertAction";

const lengths = ["30m", "2h", "1d", "tomorrow"] as const;

export function QuickActions({ alert, isPrimary = false }: { alert: Alert; isPrimary?: boolean }) {
  const { t } = useTranslation();
  const action = useAlertAction();
  if (!useMayChange("silence")) return null;
  return (
    <>
      {alert.acknowledged ? null : (
        <Button
          variant={isPrimary ? "filled" : "default"}
          loading={action.isPending}
          leftSection={<IconUserCheck size={16} aria-hidden />}
          onClick={() => action.mutate(() => acknowledge(alert.fingerprint, false))}
        >
          {t("alerts.care.take")}
        </Button>
      )}
      <SilenceMenu alert={alert} />
      {action.error ? <ProblemBox error={action.error} title={t("alerts.care.failed")} /> : null}
    </>
  );
}

export function SilenceMenu({ alert }: { alert: Alert }) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const { save, busy, error } = useSave();
  const matchers = matchersOf([alert]);
  const silence = (length: (typeof lengths)[number]) => {
    const [now, comment] = [Date.now(), t("alerts.mute.comment")];
    const draft = { matchers, comment, length, starts: "", ends: "" };
    const document = documentOf(freshName(now, Math.random()), draft, now);
    void save(t("alerts.mute.done", { alert: alert.name }), () => create("silences", document));
  };
  return (
    <>
      <Menu position="bottom-start">
        <Menu.Target>
          <Button variant="default" loading={busy} leftSection={<IconBellOff size={16} aria-hidden />}>
            {t("alerts.silence")}
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          {lengths.map((length) => (
            <Menu.Item key={length} py={10} onClick={() => silence(length)}>
              {t(`alerts.mute.for.${length}`)}
            </Menu.Item>
          ))}
          <Menu.Item
            py={10}
            onClick={() => void navigate({ to: "/silences/new", search: { m: matchers.join("\n") } })}
          >
            {t("alerts.mute.custom")}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {error ? <ProblemBox error={error} title={t("alerts.care.failed")} /> : null}
    </>
  );
}

/**
 * Who handles an alert, and the buttons that change that. On a phone it takes two taps: the alert, then the first
 * button.
 */

import { Button, Group, Text } from "@mantine/core";
import { IconArrowBackUp, IconUserCheck, IconUserShare } from "@tabler/icons-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { acknowledge, assign, release } from "../../api/alertActions";
import type { Alert } from "../../api/types";
import { useMayChange, useSession } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { handlerWords } from "../../parts/handlerWords";
import { ProblemBox } from "../../parts/Problem";
import style from "./Alerts.module.css";
import { useAlertAction } from "./useAlertAction";

const AssignDialog = lazy(() => import("./AssignDialog"));

interface CareProps {
  alert: Alert;
  /** Further actions. */
  children?: ReactNode;
}

export function AlertHandling({ alert, children }: CareProps) {
  const { t } = useTranslation();
  const { session } = useSession();
  const may = useMayChange("silence");
  const action = useAlertAction();
  const [giving, setGiving] = useState(false);
  const { fingerprint, acknowledged: holder } = alert;
  const mine = holder != null && holder.by === session?.user;
  const busy = { disabled: action.isPending };
  return (
    <>
      <p className={style.holder} role="status">
        {holder == null ? (
          t("alerts.care.nobody")
        ) : (
          <>
            <IconUserCheck size={18} className={style.mark} aria-hidden />
            <span>{mine ? t("alerts.care.mine") : handlerWords(t, holder)}</span>
            <Text span size="sm" c="dimmed">
              <Ago at={holder.since} focusable />
            </Text>
          </>
        )}
      </p>
      <Group mt="sm" gap="sm">
        {may && !mine ? (
          <Button
            size="sm"
            loading={action.isPending}
            leftSection={<IconUserCheck size={16} aria-hidden />}
            onClick={() => action.mutate(() => acknowledge(fingerprint, holder != null))}
          >
            {t(holder == null ? "alerts.care.take" : "alerts.care.take_over")}
          </Button>
        ) : null}
        {may && mine ? (
          <Button
            size="sm"
            variant="default"
            loading={action.isPending}
            leftSection={<IconArrowBackUp size={16} aria-hidden />}
            onClick={() => action.mutate(() => release(fingerprint))}
          >
            {t("alerts.care.release")}
          </Button>
        ) : null}
        {may ? (
          <Button
            {...busy}
            size="sm"
            variant="default"
            leftSection={<IconUserShare size={16} aria-hidden />}
            onClick={() => setGiving(true)}
          >
            {t("alerts.care.give")}
          </Button>
        ) : null}
        {children}
      </Group>
      {action.error ? <ProblemBox error={action.error} title={t("alerts.care.failed")} /> : null}
      {giving ? (
        <Suspense>
          <AssignDialog
            close={() => setGiving(false)}
            give={(to) => {
              setGiving(false);
              action.mutate(() => assign(fingerprint, to));
            }}
          />
        </Suspense>
      ) : null}
    </>
  );
}

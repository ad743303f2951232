/** The button on an alert's page that changes its threshold. It appears for a check of a monitor that has a number. */
import { Button } from "@mantine/core";
import { IconAdjustmentsHorizontal } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type MonitorRef, monitorChecks } from "../../api/thresholds";
import type { Labels } from "../../api/types";
import { useMayChangeThis } from "../../app/session";
import { ThresholdDialog } from "./ThresholdDialog";
import { hasNumber } from "./wording";

interface AlertThresholdProps {
  alert: string;
  labels: Labels;
  monitor: MonitorRef;
}

export default function AlertThreshold({ alert, labels, monitor }: AlertThresholdProps) {
  const { t } = useTranslation();
  const [open, setOpen] = useState(false);
  const may = useMayChangeThis("threshold", monitor);
  const checks = useQuery({ ...monitorChecks(monitor.id), enabled: may });
  if (!checks.data?.some((check) => check.alert === alert && hasNumber(check))) return null;
  return (
    <>
      <Button
        size="sm"
        variant="default"
        leftSection={<IconAdjustmentsHorizontal size={16} aria-hidden />}
        onClick={() => setOpen(true)}
      >
        {t("thresholds.change")}
      </Button>
      {open ? (
        <ThresholdDialog monitors={[monitor]} alert={alert} labels={labels} onClose={() => setOpen(false)} />
      ) : null}
    </>
  );
}

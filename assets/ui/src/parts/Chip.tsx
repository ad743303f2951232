/**
 * Severity and state, always with colour, icon and word. Severity (how bad) is filled, state (what
 * happens to it) is outlined.
 */
import {
  IconAlertOctagonFilled,
  IconAlertTriangleFilled,
  IconBellOff,
  IconCircleCheck,
  IconCircleX,
  IconClock,
  IconInfoCircleFilled,
  IconLinkOff,
  IconLoader,
  IconPlayerPause,
  IconQuestionMark,
  IconTag,
  IconTool,
  type TablerIcon,
} from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { MonitorState } from "../api/monitors";
import type { AlertState, Health, ProcessState } from "../api/types";
import style from "./Chip.module.css";
import { type Severity, severityOf } from "./severity";

export type Tone = "critical" | "warning" | "info" | "ok" | "pending" | "muted" | "unknown";

interface ChipProps {
  tone: Tone;
  filled?: boolean;
  icon: TablerIcon;
  text: string;
  title?: string;
}

export function Chip({ tone, filled = false, icon: Icon, text, title }: ChipProps) {
  return (
    <span className={style.chip} data-tone={tone} data-filled={filled || undefined} title={title}>
      <Icon size={14} stroke={2} aria-hidden />
      {text}
    </span>
  );
}

const severities: Record<Severity, TablerIcon> = {
  critical: IconAlertOctagonFilled,
  warning: IconAlertTriangleFilled,
  info: IconInfoCircleFilled,
};

/** A severity label as people wrote it; unknown words are shown as they are, neutral. */
export function SeverityChip({ severity }: { severity: string }) {
  const { t } = useTranslation();
  const known = severityOf(severity);
  if (known === undefined) {
    const text = severity === "" ? t("severity.none") : severity;
    return <Chip tone="muted" icon={IconTag} text={text} />;
  }
  return <Chip tone={known} filled icon={severities[known]} text={t(`severity.${known}`)} title={severity} />;
}

/** A single alert may be over, too. */
type AlertPhase = AlertState | "resolved" | "inactive";

const alertStates: Record<AlertPhase, [Tone, TablerIcon]> = {
  firing: ["critical", IconAlertOctagonFilled],
  pending: ["pending", IconClock],
  silenced: ["muted", IconBellOff],
  inhibited: ["muted", IconLinkOff],
  resolved: ["ok", IconCircleCheck],
  inactive: ["ok", IconCircleCheck],
};

interface AlertStatus {
  state: AlertPhase;
  maintenance?: unknown;
  no_data?: boolean;
  ending?: boolean;
  end_reason?: string | null;
}

const otherEnds = ["replaced", "removed", "changed", "paused", "gone", "unmatched"] as const;

/** The reason of an end that was no recovery. */
export function otherEnd(reason: string | null | undefined) {
  return otherEnds.find((other) => other === reason);
}

export function AlertStateChip({ alert }: { alert: AlertStatus }) {
  const { t } = useTranslation();
  if (alert.maintenance) return <Chip tone="muted" icon={IconTool} text={t("alerts.maintenance")} />;
  if (alert.no_data && alert.state === "firing") {
    return (
      <Chip tone="unknown" icon={IconQuestionMark} text={t("health.unknown")} title={t("alerts.no_data")} />
    );
  }
  if (alert.ending && alert.state === "firing") {
    return <Chip tone="pending" icon={IconClock} text={t("alerts.ending")} title={t("alerts.ending_help")} />;
  }
  const end = otherEnd(alert.end_reason);
  if (end) return <Chip tone="muted" icon={IconTag} text={t(`alerts.end.${end}`)} />;
  const [tone, icon] = alertStates[alert.state];
  return <Chip tone={tone} icon={icon} text={t(`alerts.state.${alert.state}`)} />;
}

const healths: Record<Health, [Tone, TablerIcon]> = {
  up: ["ok", IconCircleCheck],
  down: ["critical", IconCircleX],
  unknown: ["unknown", IconQuestionMark],
};

export function HealthChip({ state }: { state: Health }) {
  const { t } = useTranslation();
  const [tone, icon] = healths[state];
  return <Chip tone={tone} icon={icon} text={t(`health.${state}`)} />;
}

const monitorStates: Record<MonitorState, [Tone, TablerIcon]> = {
  ...healths,
  degraded: ["warning", IconAlertTriangleFilled],
  maintenance: ["info", IconTool],
  paused: ["muted", IconPlayerPause],
};

export const monitorStateIcon = (state: MonitorState) => monitorStates[state][1];

export function MonitorChip({ state }: { state: MonitorState }) {
  const { t } = useTranslation();
  const [tone, icon] = monitorStates[state];
  return <Chip tone={tone} icon={icon} text={t(`monitor.state.${state}`)} />;
}

const processes: Record<ProcessState, [Tone, TablerIcon]> = {
  ready: ["ok", IconCircleCheck],
  starting: ["info", IconLoader],
  unhealthy: ["warning", IconAlertTriangleFilled],
  back_off: ["critical", IconCircleX],
  stopping: ["muted", IconPlayerPause],
  stopped: ["muted", IconPlayerPause],
  unknown: ["unknown", IconQuestionMark],
};

export function ProcessChip({ state }: { state: ProcessState }) {
  const { t } = useTranslation();
  const [tone, icon] = processes[state];
  return <Chip tone={tone} icon={icon} text={t(`process.${state}`)} />;
}

/** A table of silences with their actions. */
import { Menu, UnstyledButton } from "@mantine/core";
import { useMediaQuery } from "@mantine/hooks";
import {
  IconAlertTriangle,
  IconBellOff,
  IconCircleCheck,
  IconClock,
  IconDots,
  type TablerIcon,
} from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { ObservedSilence, SilenceState } from "../../api/notifications";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Chip, type Tone } from "../../parts/Chip";
import { ofSilence } from "../../parts/matchers";
import { Table } from "../../parts/Table";
import { Until } from "../../parts/Until";
import { type SilenceAct, SilenceDialog } from "./SilenceDialog";
import style from "./Silences.module.css";

export function SilenceTable({ silences }: { silences: readonly ObservedSilence[] }) {
  const { t } = useTranslation();
  const [act, setAct] = useState<SilenceAct | null>(null);
  // On a phone each row becomes a card with stacked fields.
  const narrow = useMediaQuery("(max-width: 60em)");
  return (
    <>
      <Table
        label={t("silences.title")}
        head={
          narrow ? null : (
            <tr>
              <th>{t("silences.column.state")}</th>
              <th>{t("silences.column.what")}</th>
              <th data-number>{t("silences.column.hides")}</th>
              <th>{t("silences.column.ends")}</th>
              <th>{t("silences.column.why")}</th>
              <th>{t("silences.column.actions")}</th>
            </tr>
          )
        }
      >
        {silences.map((silence) =>
          narrow ? (
            <Narrow key={silence.name} silence={silence} start={setAct} />
          ) : (
            <Row key={silence.name} silence={silence} start={setAct} />
          ),
        )}
      </Table>
      {act ? <SilenceDialog act={act} close={() => setAct(null)} /> : null}
    </>
  );
}

const looks: Record<SilenceState, [Tone, TablerIcon]> = {
  active: ["info", IconBellOff],
  pending: ["pending", IconClock],
  expired: ["muted", IconCircleCheck],
};

interface RowProps {
  silence: ObservedSilence;
  start: (act: SilenceAct) => void;
}

function Row({ silence, start }: RowProps) {
  const { t } = useTranslation();
  return (
    <tr data-quiet={silence.state === "expired" || undefined}>
      <td>
        <StateOf silence={silence} />
      </td>
      <td className={style.what}>
        <Matched silence={silence} />
      </td>
      <td data-number>{silence.state === "active" ? silence.hides : t("form.none")}</td>
      <td data-nowrap>
        <When silence={silence} />
      </td>
      <td className={style.why}>
        {silence.comment}
        <div className={style.by}>{t("silences.by", { name: silence.by })}</div>
      </td>
      <td data-nowrap>
        <Actions silence={silence} start={start} />
      </td>
    </tr>
  );
}

function Narrow({ silence, start }: RowProps) {
  const { t } = useTranslation();
  return (
    <tr data-quiet={silence.state === "expired" || undefined}>
      <td>
        <div className={style.card}>
          <span className={style.cardHead}>
            <StateOf silence={silence} />
            <span>
              {silence.state === "pending"
                ? null
                : t(silence.state === "active" ? "silences.until" : "silences.was_until")}{" "}
              <When silence={silence} />
            </span>
          </span>
          <Matched silence={silence} />
          <span>
            {silence.comment} <span className={style.by}>{t("silences.by", { name: silence.by })}</span>
          </span>
          <Actions silence={silence} start={start} />
        </div>
      </td>
    </tr>
  );
}

function StateOf({ silence: { state } }: { silence: ObservedSilence }) {
  const { t } = useTranslation();
  const [tone, icon] = looks[state];
  return <Chip tone={tone} icon={icon} text={t(`silences.state.${state}`)} />;
}

function Matched({ silence }: { silence: ObservedSilence }) {
  return (
    <>
      <Link to="/silences/$name" params={{ name: silence.name }} search={true} className={style.link}>
        {silence.matchers.map((matcher) => {
          const { name, op, value } = ofSilence(matcher);
          return (
            <code key={`${name}${op}${value}`} className={style.matcher}>
              {`${name}${op}"${value}"`}
            </code>
          );
        })}
      </Link>
      <Trouble silence={silence} />
    </>
  );
}

/** When it ended, begins or ends. */
function When({ silence }: { silence: ObservedSilence }) {
  const { t } = useTranslation();
  if (silence.state === "expired") return <Ago at={silence.ends_at} />;
  if (silence.state === "active") return <Until at={silence.ends_at} soon />;
  return (
    <span>
      {t("silences.begins")} <Until at={silence.starts_at} />
    </span>
  );
}

/** The silence is declared, but not in force everywhere. */
function Trouble({ silence }: { silence: ObservedSilence }) {
  const { t } = useTranslation();
  if (silence.state !== "active" || (silence.missing_on.length === 0 && !silence.error)) return null;
  return (
    <span className={style.trouble}>
      <IconAlertTriangle size={14} aria-hidden />
      {silence.missing_on.length > 0
        ? t("silences.missing_on", { nodes: silence.missing_on.join(", ") })
        : silence.error}
    </span>
  );
}

function Actions({ silence, start }: RowProps) {
  const { t } = useTranslation();
  const may = useMayChange("silence");
  if (!may) return null;
  const over = silence.state === "expired";
  return (
    <span className={style.actions}>
      {over ? null : (
        <>
          <Small
            text={t("silences.hour")}
            label={t("silences.extend_hour")}
            act={() => start({ what: "hour", silence })}
          />
          <Small
            text={t("silences.day")}
            label={t("silences.extend_day")}
            act={() => start({ what: "day", silence })}
          />
          <Small
            text={t("silences.end")}
            label={t("silences.end_now")}
            act={() => start({ what: "end", silence })}
          />
        </>
      )}
      <Menu position="bottom-end">
        <Menu.Target>
          <UnstyledButton className={style.small} aria-label={t("silences.more", { name: silence.name })}>
            <IconDots size={16} aria-hidden />
          </UnstyledButton>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Item
            renderRoot={(props) => <Link to="/silences/new" search={{ from: silence.name }} {...props} />}
          >
            {t("silences.copy")}
          </Menu.Item>
          <Menu.Item
            renderRoot={(props) => (
              <Link to="/silences/$name" params={{ name: silence.name }} search={true} {...props} />
            )}
          >
            {t("action.edit")}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
    </span>
  );
}

function Small({ text, label, act }: { text: string; label: string; act: () => void }) {
  return (
    <UnstyledButton className={style.small} aria-label={label} title={label} onClick={act}>
      {text}
    </UnstyledButton>
  );
}

import { Button, Text } from "@mantine/core";
import { IconBellOff, IconCircleCheck, IconClock } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { ObservedSilence } from "../../api/notifications";
import { useMayChangeThis } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Chip } from "../../parts/Chip";
import { ButtonLink } from "../../parts/links";
import { Until } from "../../parts/Until";
import type { SilenceAct } from "./SilenceDialog";
import { SuppressionRow } from "./SuppressionRow";
import { textsOf } from "./silence";

const looks = {
  active: ["info", IconBellOff],
  pending: ["pending", IconClock],
  expired: ["muted", IconCircleCheck],
} as const;
const acts = [
  ["hour", "silences.hour", "silences.extend_hour"],
  ["day", "silences.day", "silences.extend_day"],
  ["end", "silences.end_now", "silences.end_now"],
] as const;
const small = { size: "compact-sm", variant: "default" };

export function SilenceRow({
  silence,
  start,
}: {
  silence: ObservedSilence;
  start: (act: SilenceAct) => void;
}) {
  const { t } = useTranslation();
  const { name, state, matchers, missing_on, starts_at, ends_at } = silence;
  const project = matchers.find((it) => it.name === "project" && it.isEqual !== false)?.value;
  const may = useMayChangeThis("silence", { project });
  const [tone, icon] = looks[state];
  const isActive = state === "active";
  const error =
    missing_on.length > 0 ? t("silences.missing_on", { nodes: missing_on.join(", ") }) : silence.error;
  const actions = (
    <>
      {state === "expired"
        ? null
        : acts.map(([what, text, label]) => (
            <Button key={what} {...small} aria-label={t(label)} onClick={() => start({ what, silence })}>
              {t(text)}
            </Button>
          ))}
      <ButtonLink {...small} to="/silences/$name" params={{ name }} search={true}>
        {t("action.edit")}
      </ButtonLink>
      <ButtonLink {...small} to="/silences/new" search={{ from: name }}>
        {t("silences.copy")}
      </ButtonLink>
    </>
  );
  return (
    <SuppressionRow
      kind="silence"
      title={silence.comment || name}
      chip={<Chip tone={tone} icon={icon} text={t(`silences.state.${state}`)} />}
      notes={[
        t("silences.by", { name: silence.by }),
        isActive && t("silences.hides", { count: silence.hides }),
      ]}
      actions={may && actions}
    >
      <code>{textsOf(matchers).join(", ")}</code>
      <span>
        {t(`silences.when.${state}`)}{" "}
        {state === "expired" ? (
          <Ago at={ends_at} />
        ) : (
          <Until at={isActive ? ends_at : starts_at} soon={isActive} />
        )}
      </span>
      {isActive && error ? (
        <Text size="xs" c="var(--wk-critical)">
          {error}
        </Text>
      ) : null}
    </SuppressionRow>
  );
}

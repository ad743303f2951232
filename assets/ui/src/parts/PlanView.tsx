/**
 * What a batch would do: in sentences, with warnings and who is notified before and after it. The diffs
 * are folded away.
 */
import { Alert, List, Stack, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Plan } from "../api/types";
import { BlockedChannels } from "./BlockedChannels";
import { Diff } from "./Diff";
import { FieldErrors } from "./FieldErrors";
import { Fold } from "./Fold";
import { useKindWords } from "./kindWords";
import { notifiedWords } from "./notifiedWords";
import { byEffect } from "./planWords";
import { Unrouted } from "./Unrouted";

/** The most objects that are listed by name; the rest are counted. */
const NAMED = 12;

export function PlanView({ plan, words }: { plan: Plan; words?: readonly string[] }) {
  const { t } = useTranslation();
  const { called, within } = useKindWords();
  const changes = plan.changes.filter((change) => change.action !== "unchanged");
  // A choice of recipients is stored as several objects with generated names.
  const sentences = new Set<string>(
    changes.map(({ action, kind, name }) =>
      /^(receiver|policy)\/(who|then)\./.test(`${kind}/${name}`)
        ? t("plan.recipients")
        : t(`plan.${action as "create" | "update" | "delete"}`, { object: called(kind, name) }),
    ),
  );
  const named = words ?? [...sentences].slice(0, NAMED);
  const rest = words === undefined ? sentences.size - named.length : 0;
  return (
    <Stack gap="sm">
      <Refused plan={plan} />
      <Unrouted plan={plan} />
      {plan.blocked?.length ? <BlockedChannels blocked={plan.blocked} /> : null}
      {changes.length + plan.errors.length === 0 ? <Text c="dimmed">{t("plan.nothing")}</Text> : null}
      {named.length > 0 && changes.length > 0 ? (
        <List size="sm">
          {named.map((line) => (
            <List.Item key={line}>{line}</List.Item>
          ))}
          {rest > 0 ? <List.Item>{t("review.more", { count: rest })}</List.Item> : null}
        </List>
      ) : null}
      <Notified plan={plan} />
      <Effects plan={plan} />
      {changes.length > 0 ? (
        <Fold title={t("plan.objects", { count: changes.length })}>
          {changes.slice(0, 100).map((change) => (
            <Diff
              key={`${change.kind}/${change.name}`}
              text={change.diff}
              label={t("plan.planned", { object: within(change.kind, change.name) })}
            />
          ))}
        </Fold>
      ) : null}
    </Stack>
  );
}

function Refused({ plan }: { plan: Plan }) {
  const { t } = useTranslation();
  if (plan.errors.length === 0) return null;
  return (
    <Alert color="red" variant="outline" role="alert" title={t("plan.refused")}>
      <FieldErrors errors={plan.errors.slice(0, 50)} />
    </Alert>
  );
}

/** The recipients that lose and gain alerts by the change. */
function Notified({ plan }: { plan: Plan }) {
  const { t, i18n } = useTranslation();
  // A monitor that leaves its list gets a receiver of its own, with the same recipients.
  const lines = plan.notified
    .map((line) => notifiedWords(t, i18n.language, line))
    .filter((it) => it.before !== it.after);
  if (lines.length === 0) return null;
  return (
    <div>
      <Text size="sm" fw={600} mb={4}>
        {t("plan.notified.title")}
      </Text>
      <List size="sm">
        {lines.map(({ which, before, after, lost }) => (
          <List.Item key={which} {...(lost ? { c: "var(--wk-critical)" } : {})}>
            {t("plan.notified.line", { which, before, after })}
          </List.Item>
        ))}
      </List>
    </div>
  );
}

/** Which programs are interrupted, and what could not be checked. */
function Effects({ plan }: { plan: Plan }) {
  const { t } = useTranslation();
  const effects = byEffect(plan.affected);
  const isBlocked = (warning: string) =>
    plan.blocked?.some(({ channel }) => warning.startsWith(`channel/${channel} cannot deliver`));
  const warnings = plan.warnings.filter((warning) => !isBlocked(warning));
  if (effects.length + warnings.length === 0) return null;
  return (
    <List size="sm" c="dimmed">
      {effects.map(({ component, effect, nodes }) => (
        <List.Item key={`${component} ${effect}`}>
          {t(`plan.effect.${effect}`, { component })}{" "}
          {nodes.length > 0 ? t("plan.on_nodes", { nodes: nodes.join(", ") }) : null}
        </List.Item>
      ))}
      {warnings.map((warning) => (
        <List.Item key={warning} c="var(--wk-warning)">
          {warning}
        </List.Item>
      ))}
    </List>
  );
}

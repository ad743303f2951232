/** Gives one check of some monitors another number, or switches it off, with a preview on past data. */
import { Checkbox, Code, Select, Stack, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQueries, useQuery } from "@tanstack/react-query";
import { type FormEvent, lazy, Suspense, useCallback, useState } from "react";
import { useTranslation } from "react-i18next";
import { preview } from "../../api/rules";
import { type MonitorCheck, type MonitorRef, monitorChecks } from "../../api/thresholds";
import type { Labels, PreviewRange, Preview as RulePreview } from "../../api/types";
import { texts } from "../../app/i18n";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { Fold } from "../../parts/Fold";
import { FormButtons } from "../../parts/form/FormButtons";
import { MatchersInput } from "../../parts/form/inputs";
import type { Fault } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import { Loading } from "../../parts/Loading";
import { parseMatcher, writeMatcher } from "../../parts/matchers";
import { ProblemBox } from "../../parts/Problem";
import { type Draft, documentsOf, draftOf, numberOf, partOf, ruleNumberOf } from "./draft";
import { asShares, hasNumber, isPercent, sentenceOf, valueText } from "./wording";

const Preview = lazy(async () => {
  const [module] = await Promise.all([import("../rules/Preview"), texts("rules")]);
  return { default: module.Preview };
});

/** The checks on offer are those of this many monitors of a selection. */
const SAMPLE = 10;

interface ThresholdDialogProps {
  monitors: MonitorRef[];
  onClose: () => void;
  /** The name of the initially selected check. */
  alert?: string;
  /** An alert's labels, which select the severity and the part, such as a mount point. */
  labels?: Labels;
}

const keyOf = ({ alert, severity }: MonitorCheck) => (severity ? `${alert} (${severity})` : alert);

export function ThresholdDialog({ monitors, onClose, alert, labels }: ThresholdDialogProps) {
  const { t } = useTranslation();
  const queries = useQueries({ queries: monitors.slice(0, SAMPLE).map(({ id }) => monitorChecks(id)) });
  const [chosen, setChosen] = useState<string | null>(null);
  const byKey = new Map(
    queries.flatMap(({ data = [] }) => data.map((check) => [keyOf(check), check] as const)),
  );
  const all = [...byKey.values()];
  const named = all.filter((check) => (alert === undefined ? hasNumber(check) : check.alert === alert));
  const first = named.find(({ severity }) => severity === labels?.severity) ?? named[0] ?? all[0];
  const check = byKey.get(chosen ?? "") ?? first;
  const failed = queries.find(({ error }) => error);
  const title =
    monitors.length === 1
      ? t("thresholds.title_one_monitor", { name: monitors[0]?.title })
      : t("thresholds.title_selection", { total: monitors.length });
  return (
    <Dialog opened title={title} close={onClose} size={720}>
      {failed ? (
        <ProblemBox error={failed.error} title={t("thresholds.failed")} retry={() => void failed.refetch()} />
      ) : queries.some(({ isPending }) => isPending) ? (
        <Loading rows={4} />
      ) : check === undefined ? (
        <Text size="sm">{t("thresholds.none")}</Text>
      ) : (
        <Stack gap="md">
          {alert === undefined ? (
            <Select
              label={t("thresholds.check")}
              data={[...byKey].map(([value, it]) => ({ value, label: sentenceOf(it, it.default) }))}
              value={keyOf(check)}
              onChange={setChosen}
              allowDeselect={false}
            />
          ) : null}
          <Form
            key={keyOf(check)}
            {...{ check, all, monitors, title, onClose }}
            start={draftOf(check, check === first ? labels : {})}
          />
        </Stack>
      )}
    </Dialog>
  );
}

interface FormProps extends Pick<ThresholdDialogProps, "monitors" | "onClose"> {
  check: MonitorCheck;
  all: MonitorCheck[];
  title: string;
  start: Draft;
}

function numberFault(check: MonitorCheck, number: number | undefined): Fault | undefined {
  if (number === undefined) return "number";
  return isPercent(check) && (number < 0 || number > 100) ? "percent" : undefined;
}

function Form({ check, all, monitors, title, start, onClose }: FormProps) {
  const { t } = useTranslation();
  const { draft, set, field, settle } = useFields<Draft>(
    { ...start, never: start.never || !hasNumber(check) },
    (draft) => ({
      value: draft.never ? undefined : numberFault(check, numberOf(draft)),
      matchers: draft.matchers.every(parseMatcher) ? undefined : "matcher",
    }),
  );
  const [saving, setSaving] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (settle()) setSaving(true);
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {hasNumber(check) ? (
          <TextInput
            {...field("value", t("thresholds.default", { condition: valueText(check, check.default ?? 0) }))}
            label={sentenceOf(check)}
            rightSection={check.wording?.suffix.trim()}
            rightSectionWidth={56}
            value={draft.value}
            onChange={({ currentTarget: { value } }) => set({ value })}
            onFocus={({ currentTarget }) => currentTarget.select()}
            inputMode="decimal"
            disabled={draft.never}
            autoFocus
            data-autofocus
          />
        ) : (
          <Text fw={600}>{sentenceOf(check, check.default)}</Text>
        )}
        {check.wording?.part ? (
          <PartSelect check={check} draft={draft} change={(matchers) => set({ matchers })} />
        ) : null}
        <Checkbox
          label={t("thresholds.never_label")}
          description={hasNumber(check) ? undefined : t("thresholds.no_number")}
          checked={draft.never}
          onChange={({ currentTarget: { checked } }) => set({ never: checked || !hasNumber(check) })}
        />
        <Fold
          title={t("thresholds.advanced")}
          open={start.matchers.length > 0 && !partOf(check, start.matchers)}
        >
          <Code block style={{ whiteSpace: "pre-wrap", overflowWrap: "anywhere" }}>
            {check.expr}
          </Code>
          <MatchersInput
            label={t("thresholds.matchers")}
            value={draft.matchers}
            change={(matchers) => set({ matchers })}
            field={field("matchers")}
          />
        </Fold>
        <FormButtons cancel={onClose}>{t("thresholds.save")}</FormButtons>
        {draft.never ? null : <PastData check={check} monitors={monitors} draft={draft} />}
      </Stack>
      {saving ? (
        <ApplyDialog
          title={title}
          documents={documentsOf(check, all, monitors, draft)}
          said={t("thresholds.saved", { alert: check.alert })}
          close={() => setSaving(false)}
          done={onClose}
        />
      ) : null}
    </form>
  );
}

interface PartSelectProps {
  check: MonitorCheck;
  draft: Draft;
  change: (matchers: string[]) => void;
}

function PartSelect({ check, draft, change }: PartSelectProps) {
  const { t } = useTranslation();
  const chosen = partOf(check, draft.matchers);
  const labels = new Map(chosen ? [[chosen, chosen]] : []);
  // The nearest to firing comes first, and stands for its part.
  for (const { part, value } of check.current.toReversed()) {
    if (part)
      labels.set(
        part,
        hasNumber(check) ? `${part} ${t("thresholds.now", { value: valueText(check, value) })}` : part,
      );
  }
  return (
    <Select
      label={t("thresholds.part")}
      placeholder={t("thresholds.all_parts")}
      data={[...labels]
        .map(([value, label]) => ({ value, label }))
        .sort((a, b) => a.value.localeCompare(b.value))}
      value={chosen ?? null}
      onChange={(value) =>
        change(value ? [writeMatcher({ name: check.wording?.part ?? "", op: "=", value })] : [])
      }
      clearable
      clearButtonProps={{ "aria-label": t("action.clear") }}
    />
  );
}

function PastData({ check, monitors, draft }: Pick<FormProps, "check" | "monitors"> & { draft: Draft }) {
  const [range, setRange] = useState<PreviewRange>("24h");
  const [settled] = useDebouncedValue(draft, 400);
  const threshold = {
    monitors: monitors.map(({ id }) => id),
    matchers: settled.matchers.filter(parseMatcher),
    value: ruleNumberOf(check, settled) ?? null,
  };
  const rule = { project: "", expr: check.expr, for: check.for ?? "", keep_firing_for: "" };
  const select = useCallback(
    (data: RulePreview) => (isPercent(check) ? asShares(check, data) : data),
    [check],
  );
  const query = useQuery({ ...preview({ ...rule, range, threshold }), select });
  return (
    <Suspense fallback={<Loading rows={8} />}>
      <Preview
        query={query}
        range={range}
        setRange={setRange}
        expr={check.expr}
        unit={isPercent(check) ? "ratio" : undefined}
        alerting
      />
    </Suspense>
  );
}

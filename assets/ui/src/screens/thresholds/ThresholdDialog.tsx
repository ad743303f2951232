/** Gives one check of some monitors another number, or switches it off, with a preview on past data. */
import { Checkbox, Code, Select, Stack, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQueries, useQuery } from "@tanstack/react-query";
import { type FormEvent, lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { preview } from "../../api/rules";
import { type MonitorCheck, type MonitorRef, monitorChecks } from "../../api/thresholds";
import type { Labels, PreviewRange } from "../../api/types";
import { texts } from "../../app/i18n";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { MatchersInput } from "../../parts/form/inputs";
import { useFields } from "../../parts/form/useFields";
import { Loading } from "../../parts/Loading";
import { parseMatcher } from "../../parts/matchers";
import { ProblemBox } from "../../parts/Problem";
import { type Draft, documentsOf, draftOf, numberOf } from "./draft";

const Preview = lazy(async () => {
  const [module] = await Promise.all([import("../rules/Preview"), texts("rules")]);
  return { default: module.Preview };
});

/** The checks on offer are those of this many monitors of a selection. */
const SAMPLE = 10;

interface ThresholdDialogProps {
  monitors: MonitorRef[];
  onClose: () => void;
  /** Name of the check that is chosen at first. */
  alert?: string;
  /** Of an alert: they choose the severity and the part, such as a mount point. */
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
  const named = all.filter((check) => (alert === undefined ? check.op : check.alert === alert));
  const first = named.find(({ severity }) => severity === labels?.severity) ?? named[0] ?? all[0];
  const check = byKey.get(chosen ?? "") ?? first;
  const failed = queries.find(({ error }) => error);
  const title =
    monitors.length === 1
      ? t("thresholds.title_one_monitor", { name: monitors[0]?.name })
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
          <Select
            label={t("thresholds.check")}
            data={[...byKey.keys()]}
            value={keyOf(check)}
            onChange={setChosen}
            allowDeselect={false}
          />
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

function Form({ check, all, monitors, title, start, onClose }: FormProps) {
  const { t } = useTranslation();
  const { draft, set, field, settle } = useFields<Draft>(start, (draft) => ({
    value: draft.never || numberOf(draft) !== undefined ? undefined : "number",
    matchers: draft.matchers.every(parseMatcher) ? undefined : "matcher",
  }));
  const [saving, setSaving] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (settle()) setSaving(true);
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        <Code block style={{ whiteSpace: "pre-wrap", overflowWrap: "anywhere" }}>
          {check.expr}
        </Code>
        {check.op ? (
          <TextInput
            {...field("value", t("thresholds.value_help", { value: check.default }))}
            label={t(check.op.startsWith("<") ? "thresholds.below" : "thresholds.above")}
            value={draft.value}
            onChange={({ currentTarget: { value } }) => set({ value })}
            onFocus={({ currentTarget }) => currentTarget.select()}
            inputMode="decimal"
            disabled={draft.never}
            autoFocus
            data-autofocus
          />
        ) : null}
        <Checkbox
          label={t("thresholds.never_label")}
          description={check.op ? undefined : t("thresholds.no_number")}
          checked={draft.never}
          onChange={({ currentTarget: { checked } }) => set({ never: checked || !check.op })}
        />
        <MatchersInput
          label={t("thresholds.part")}
          value={draft.matchers}
          change={(matchers) => set({ matchers })}
          field={field("matchers", t("thresholds.part_help"))}
        />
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

function PastData({ check, monitors, draft }: Pick<FormProps, "check" | "monitors"> & { draft: Draft }) {
  const [range, setRange] = useState<PreviewRange>("24h");
  const [settled] = useDebouncedValue(draft, 400);
  const threshold = {
    monitors: monitors.map(({ id }) => id),
    matchers: settled.matchers.filter(parseMatcher),
    value: numberOf(settled) ?? null,
  };
  const rule = { project: "", expr: check.expr, for: check.for ?? "", keep_firing_for: "" };
  const query = useQuery(preview({ ...rule, range, threshold }));
  return (
    <Suspense fallback={<Loading rows={8} />}>
      <Preview query={query} range={range} setRange={setRange} expr={check.expr} alerting />
    </Suspense>
  );
}

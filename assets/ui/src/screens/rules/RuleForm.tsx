/** A rule's fields, from what is watched to who is notified. */
import { SegmentedControl, TextInput } from "@mantine/core";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Metric, Rule } from "../../api/types";
import { Card } from "../../parts/Card";
import { Condition } from "./Condition";
import { draftOf, type Field, nameFor, type RuleDraft } from "./draft";
import { More, Owner } from "./Place";
import style from "./Rules.module.css";
import { narrowed } from "./sentence";
import { slots, Texts } from "./Texts";
import type { RuleValidation } from "./useRuleValidation";

const DraftAudiences = lazy(async () => ({ default: (await import("./WhoGets")).DraftAudiences }));
const Templates = lazy(async () => ({ default: (await import("./Templates")).Templates }));

export interface RuleFormProps {
  draft: RuleDraft;
  change: (part: Partial<RuleDraft>) => void;
  leave: (field: Field) => void;
  /** Error messages by field. */
  faults: Partial<Record<Field, string>>;
  judged: RuleValidation;
  /** An existing rule stays in its project and group. */
  fixed: boolean;
  /** Matchers for the monitor that a new rule is about; else empty. */
  filter: string;
}

export function RuleForm(props: RuleFormProps & { template?: string | undefined; whoGets: ReactNode }) {
  const { draft, change, leave, faults, judged, fixed, template, filter } = props;
  const { t } = useTranslation();
  const place = { draft, change, leave, faults, fixed };
  const chosen = (metric: Metric) =>
    change({
      ...(draft.name === "" ? { name: nameFor(metric.name) } : {}),
      ...(draft.summary === ""
        ? { summary: t("rules.form.summary_usual", { ...slots, metric: metric.name }) }
        : {}),
    });
  return (
    <div className={style.column}>
      {fixed ? null : <Beginning draft={draft} change={change} template={template} filter={filter} />}
      <Card title={t("rules.form.condition")}>
        <Condition
          draft={draft}
          change={change}
          chosen={chosen}
          filter={filter}
          leave={() => leave("expr")}
          // The server's errors are shown at their position instead.
          fault={judged.places.expr ? undefined : faults.expr}
          errors={judged.places.expr ?? []}
          warnings={judged.warnings}
        />
        {draft.kind === "alert" && draft.mode === "promql" ? (
          <TextInput
            id="rule-for"
            mt="sm"
            w={220}
            label={t("rules.form.for")}
            value={draft.for}
            onChange={(event) => change({ for: event.currentTarget.value })}
            onBlur={() => leave("for")}
            error={faults.for}
          />
        ) : faults.for ? (
          <p className={style.error}>{faults.for}</p>
        ) : null}
      </Card>
      <Card title={t("rules.form.texts")}>
        <div className={style.stack}>
          <Owner {...place} />
          {draft.kind === "alert" ? (
            <Texts draft={draft} change={change} worst={judged.worst} errors={judged.annotations} />
          ) : null}
          <More {...place} />
        </div>
      </Card>
      {draft.kind === "alert" ? (
        <Card title={t("rules.form.who")}>
          {draft.project === "" && !fixed ? (
            <p className={style.help}>{t("rules.who.needs_project")}</p>
          ) : draft.project !== "" && props.whoGets ? (
            props.whoGets
          ) : (
            <Suspense>
              <DraftAudiences rule={judged.routed} />
            </Suspense>
          )}
        </Card>
      ) : null}
    </div>
  );
}

interface BeginningProps {
  draft: RuleDraft;
  change: (part: Partial<RuleDraft>) => void;
  template: string | undefined;
  filter: string;
}

/** The starting point: a template, or blank. */
function Beginning({ draft, change, template, filter }: BeginningProps) {
  const { t } = useTranslation();
  const [search, setSearch] = useState("");
  const take = (rule: Rule, metrics: readonly string[]) =>
    change(draftOf(draft.project, draft.group, { ...rule, expr: narrowed(rule.expr, metrics, filter) }));
  return (
    <Card
      title={t("rules.form.what")}
      action={
        <SegmentedControl
          size="xs"
          aria-label={t("rules.form.kind")}
          value={draft.kind}
          onChange={(kind) => change({ kind: kind as RuleDraft["kind"] })}
          data={(["alert", "record"] as const).map((value) => ({ value, label: t(`rules.kind.${value}`) }))}
        />
      }
    >
      {draft.kind === "record" ? (
        <p className={style.help}>{t("rules.form.record_about")}</p>
      ) : (
        <>
          <TextInput
            mb="xs"
            aria-label={t("rules.template.search")}
            placeholder={t("rules.template.search")}
            value={search}
            onChange={(event) => setSearch(event.currentTarget.value)}
          />
          <Suspense>
            <Templates search={search} first={template} take={take} />
          </Suspense>
        </>
      )}
    </Card>
  );
}

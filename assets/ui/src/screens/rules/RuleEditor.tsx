/**
 * One page to write a rule: the form on the left, on the right what it would have done. What is
 * typed survives a reload; nothing is written before the dry run was seen.
 */
import { Button } from "@mantine/core";
import { useHotkeys } from "@mantine/hooks";
import { useQueryClient } from "@tanstack/react-query";
import { lazy, Suspense, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { ruleGroupNamed } from "../../api/rules";
import type { PreviewRange, RuleGroup, Preview as Tried } from "../../api/types";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Loading } from "../../parts/Loading";
import { useWhoGets } from "../recipients/lazy";
import { type Field, faultsOf, type RuleDraft } from "./draft";
import { RuleForm } from "./RuleForm";
import style from "./Rules.module.css";
import { ruleWords } from "./ruleWords";
import { changeOf, type RuleChange } from "./saveRule";
import { findsNothing, withThreshold } from "./sentence";
import { useLeaving } from "./useLeaving";
import { useRuleValidation } from "./useRuleValidation";
import type { StoredDraft } from "./useStoredDraft";

const Preview = lazy(async () => ({ default: (await import("./Preview")).Preview }));
const Changed = lazy(() => import("./Changed"));
const Notices = lazy(() => import("./Notices"));
const LeaveDialog = lazy(async () => ({ default: (await import("./LeaveDialog")).LeaveDialog }));

const ORDER: Field[] = ["expr", "for", "project", "name", "group", "keep", "labels", "annotations"];

interface RuleEditorProps {
  stored: StoredDraft<RuleDraft>;
  /** The group and place of the rule that is edited; nothing for a new one. */
  edited?: { group: RuleGroup; index: number };
  template?: string | undefined;
  /** Matchers for the monitor that a new rule is about. */
  filter?: string;
  saved: (draft: RuleDraft) => void;
  leave: () => void;
}

export function RuleEditor({ stored, edited, template, filter = "", saved, leave }: RuleEditorProps) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const { draft, change, dirty } = stored;
  const form = useRef<HTMLDivElement>(null);
  const meanwhile = useRef<HTMLDivElement>(null);
  const [left, setLeft] = useState<ReadonlySet<Field>>(new Set());
  const [range, setRange] = useState<PreviewRange>("6h");
  const [asking, setAsking] = useState<RuleChange | null>(null);
  const [leaving, setLeaving] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const validation = useRuleValidation(draft, range);
  const alert = edited?.group.spec.rules[edited.index]?.alert;
  const who = useWhoGets(alert ? `rule-group/${draft.group}/${alert}` : "rule-group", draft.project);
  const own = faultsOf(draft, edited?.group.spec.project === "");

  const faults: Partial<Record<Field, string>> = {};
  for (const field of ORDER) {
    const [firstError] = validation.places[field] ?? [];
    if (left.has(field) && own[field]) faults[field] = t(`rules.invalid.${own[field]}`);
    else if (firstError) faults[field] = firstError.message;
  }

  const save = async () => {
    if (asking !== null || leaving) return;
    if (stored.theirs) return meanwhile.current?.focus();
    const bad = ORDER.filter((field) => own[field] !== undefined || validation.places[field]);
    setLeft(new Set(bad));
    const [first] = bad;
    if (first !== undefined || Object.keys(validation.annotations).length > 0) {
      return focusOn(form.current, first, draft);
    }
    setError(null);
    try {
      const group = edited?.group ?? (await queries.fetchQuery(ruleGroupNamed(draft.group)));
      setAsking(changeOf(draft, group ?? undefined, edited?.index, who.choice));
    } catch (problem) {
      setError(problem);
    }
  };
  const go = () => (dirty || who.choice ? setLeaving(true) : leave());
  useHotkeys(
    [
      ["mod+S", () => void save()],
      ["mod+Enter", () => void save()],
    ],
    [],
    true,
  );
  useLeaving(go);

  return (
    <>
      {stored.restored === undefined && error === null ? null : (
        <Suspense>
          <Notices restored={stored.restored} discard={stored.discard} error={error} />
        </Suspense>
      )}
      {edited && stored.theirs ? (
        <Suspense>
          <Changed
            group={edited.group}
            theirs={stored.theirs}
            draft={draft}
            box={meanwhile}
            keep={stored.keep}
            take={stored.discard}
          />
        </Suspense>
      ) : null}
      <div ref={form} className={style.columns}>
        <RuleForm
          draft={draft}
          change={change}
          leave={(field) => setLeft((before) => new Set([...before, field]))}
          faults={faults}
          judged={validation}
          fixed={edited !== undefined}
          template={template}
          filter={filter}
          whoGets={who.field}
        />
        <div className={`${style.column} ${style.sticky}`}>
          <Suspense fallback={<Loading />}>
            <Preview
              query={validation.preview}
              range={range}
              setRange={setRange}
              expr={draft.expr}
              alerting={draft.kind === "alert"}
              moveThreshold={(value) => change({ expr: withThreshold(draft.expr, value) })}
            />
          </Suspense>
        </div>
      </div>
      <div className={style.footer}>
        <span className={style.help}>{t("rules.form.keys")}</span>
        <Button variant="default" onClick={go}>
          {t("action.cancel")}
        </Button>
        <Button onClick={() => void save()}>{t("rules.form.save")}</Button>
      </div>
      {asking === null ? null : (
        <Ask
          asking={asking}
          draft={draft}
          tried={validation.preview.data}
          close={() => setAsking(null)}
          done={() => {
            stored.forget();
            saved(draft);
          }}
        />
      )}
      {leaving ? (
        <Suspense>
          <LeaveDialog
            stay={() => setLeaving(false)}
            keep={leave}
            discard={() => {
              stored.discard();
              leave();
            }}
          />
        </Suspense>
      ) : null}
    </>
  );
}

interface AskProps {
  asking: RuleChange;
  draft: RuleDraft;
  tried: Tried | undefined;
  close: () => void;
  done: () => void;
}

/** The dry run, with what it means in words and how many alerts it would raise now. */
function Ask({ asking, draft, tried, close, done }: AskProps) {
  const { t } = useTranslation();
  const { name, group, kind } = draft;
  const { before, after, documents, write } = asking;
  const effect = kind === "alert" && tried ? [t("rules.words.firing_now", { count: tried.firing_now })] : [];
  if (findsNothing(draft.expr, tried)) effect.push(t("rules.finds_nothing"));
  return (
    <ApplyDialog
      title={t(before ? "rules.form.saving_change" : "rules.form.saving_new", { name })}
      documents={documents}
      words={[...ruleWords(t, before, after, group), ...effect]}
      write={write}
      said={t(before ? "rules.changed" : "rules.added", { name })}
      close={close}
      done={done}
    />
  );
}

/** The first field that needs attention gets the focus. */
function focusOn(form: HTMLElement | null, field: Field | undefined, draft: RuleDraft) {
  const simple = draft.mode === "simple" && draft.kind === "alert";
  const id = simple && field === "expr" && draft.expr !== "" ? "threshold" : field;
  const selector = field === "expr" && !simple ? "[data-promql]" : `#rule-${id ?? "summary"}`;
  form?.querySelector<HTMLElement>(selector)?.focus();
}

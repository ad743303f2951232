/** The rule that is edited was changed by somebody else: field by field, both versions. */
import type { TFunction } from "i18next";
import type { RefObject } from "react";
import { useTranslation } from "react-i18next";
import type { RuleGroup } from "../../api/types";
import { EditConflict, type EditConflictRow } from "../../parts/EditConflict";
import { same, shown } from "../../parts/form/merge";
import type { Field, RuleDraft } from "./draft";

interface ChangedProps {
  group: RuleGroup;
  theirs: RuleDraft;
  draft: RuleDraft;
  box: RefObject<HTMLDivElement | null>;
  keep: () => void;
  take: () => void;
}

export default function Changed({ group, theirs, draft, ...decide }: ChangedProps) {
  const { t } = useTranslation();
  return <EditConflict saved={group} rows={rowsOf(t, theirs, draft)} {...decide} />;
}

/** The differing fields with their form labels; the condition's editing mode is ignored. */
export function rowsOf(t: TFunction, theirs: RuleDraft, draft: RuleDraft): EditConflictRow[] {
  const names: Partial<Record<Field, string>> = {
    name: t("rules.form.name"),
    expr: t("rules.condition.expression"),
    for: t("rules.condition.duration"),
    keep: t("rules.form.keep"),
    severity: t("rules.form.severity"),
    summary: t("rules.form.summary"),
    description: t("rules.form.description"),
    runbook: t("rules.form.runbook"),
    labels: t("rules.form.labels"),
    annotations: t("rules.form.annotations"),
    disabled: t("rules.state.disabled"),
  };
  const value = (one: unknown) =>
    typeof one === "boolean" ? t(one ? "meanwhile.yes" : "meanwhile.no") : shown(one);
  return Object.entries(names).flatMap(([field, name]) => {
    const [stored, here] = [theirs[field as Field], draft[field as Field]];
    return same(stored, here) ? [] : [{ field: name, there: value(stored), here: value(here) }];
  });
}

/** A new rule; its address may bring a metric, an expression, a template, a project, a monitor. */
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useSession } from "../../app/session";
import { useScope } from "../../app/useScope";
import { NeedsRight } from "../../parts/NeedsRight";
import { Page } from "../../parts/Page";
import { emptyDraft, nameFor, type RuleDraft } from "./draft";
import { RuleEditor } from "./RuleEditor";
import { emptySentence, isPart, promqlOf, sentenceOf } from "./sentence";
import { useStoredDraft } from "./useStoredDraft";

const route = getRouteApi("/rules/new");

export function RuleNew() {
  const { t } = useTranslation();
  const { expr = "", metric = "", template, filter = "" } = route.useSearch();
  const { session } = useSession();
  const only = !session?.everywhere && session?.projects.length === 1 ? session.projects[0] : undefined;
  const project = useScope().project ?? only ?? "";
  const navigate = useNavigate();
  const [start] = useState<RuleDraft>(() => ({
    ...emptyDraft,
    project,
    group: project,
    name: metric === "" ? "" : nameFor(metric),
    mode: expr === "" || typeof sentenceOf(expr) === "object" || isPart(expr) ? "simple" : "promql",
    expr: expr || promqlOf({ ...emptySentence, metric, filter }),
  }));
  const stored = useStoredDraft(`rule:new:${metric}${expr}${template ?? ""}${filter}`, start, {
    kind: "rule-group",
    object: "",
  });
  return (
    <Page title={t("rules.new")} lead={t("rules.new_lead")}>
      <NeedsRight kind="rule-group" onPage>
        <RuleEditor
          stored={stored}
          template={template}
          filter={filter}
          saved={({ group, name }) =>
            void navigate({ to: "/rules/$group/$rule", params: { group, rule: name } })
          }
          leave={() => void navigate({ to: "/rules" })}
        />
      </NeedsRight>
    </Page>
  );
}

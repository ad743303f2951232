/**
 * "Notify me when …": a recipient and a few presets. Choosing a preset shows its plan; nothing is written before that.
 */
import { Alert, Text, UnstyledButton } from "@mantine/core";
import {
  IconCertificate,
  IconCpu,
  IconDatabaseExclamation,
  IconPlugConnectedX,
  IconServerBolt,
  IconWorldX,
  type TablerIcon,
} from "@tabler/icons-react";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { explain, routeTree } from "../../api/notifications";
import { objects } from "../../api/objects";
import { DEFAULT, recipientChoice } from "../../api/recipients";
import { observedRules, ruleGroups, ruleTemplates } from "../../api/rules";
import type { Labels, RuleTemplate } from "../../api/types";
import { valuesAt } from "../../api/values";
import { known } from "../../app/i18n";
import { useMayChange, useMayChangeShared } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { ObjectSelect } from "../../parts/form/inputs";
import { useOwner } from "../../parts/form/OwnerField";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { receiverFor, recipientsOf } from "../recipients/receiver";
import { routeWords } from "../recipients/words";
import style from "./First.module.css";
import { jobsOf, measured, type Outcome, outcomeOf, projectOf, ruleFor, watchedBy } from "./plan";
import { all, type Preset, readyOf, templateOf } from "./presets";
import { RecipientFields } from "./RecipientFields";
import { useRecipient } from "./useRecipient";

const icons: Record<Preset, TablerIcon> = {
  disk: IconDatabaseExclamation,
  gone: IconPlugConnectedX,
  memory: IconServerBolt,
  cpu: IconCpu,
  website: IconWorldX,
  certificate: IconCertificate,
};

interface AlertPresetsProps {
  /** The labels that scope it; empty for everything. */
  place: Labels;
  close: () => void;
}

/** The chosen preset's outcome and its details. */
interface Chosen {
  wish: Preset;
  outcome: Outcome;
  recipient: string;
  /** The rules that already cover it. */
  rules: string[];
  /** The new rule. */
  rule: string | undefined;
}

export function AlertPresets({ place, close }: AlertPresetsProps) {
  const { t, i18n } = useTranslation();
  const queries = useQueryClient();
  const who = useRecipient();
  const shared = useMayChangeShared("rule-group");
  const owner = useOwner("rule-group");
  const templates = useQuery(ruleTemplates());
  const groups = useQuery(ruleGroups());
  const usual = templates.data?.items ?? [];
  const needed = all.flatMap((preset) => templateOf(preset, usual) ?? []);
  const measuredQuery = useQuery({ ...valuesAt(measured(needed, place), {}), enabled: needed.length > 0 });
  const [named, setNamed] = useState("");
  const [missing, setMissing] = useState(false);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const samples = measuredQuery.data?.samples ?? [];
  const own = projectOf(place, samples) || (shared ? "" : owner);
  const project = own || named;
  const current = useQuery(recipientChoice(project ? `project/${project}` : DEFAULT)).data?.current;
  const help = current ? t("first.who.now", { routes: routeWords(t, current).join("; ") }) : "";
  const ready =
    groups.data !== undefined && who.isReady && (measuredQuery.data ?? measuredQuery.error) !== null;

  const choose = async (preset: Preset) => {
    const template = templateOf(preset, usual);
    setChosen(null);
    if (!who.isComplete || (!shared && project === "")) return setMissing(true);
    if (template === undefined || busy) return;
    setBusy(true);
    setError(null);
    try {
      const { except } = readyOf(preset);
      // Fetched afresh, since another change may just have been made.
      const { items } = await queries.fetchQuery(ruleGroups());
      const jobs = jobsOf(template, samples, except);
      // A confined user sees the rules for all projects only in this list.
      const observed = shared ? [] : (await queries.fetchQuery(observedRules({}, { limit: 1000 }))).items;
      const forAll = { spec: { project: "", rules: observed.flatMap((it) => it.shared ?? []) } };
      const watched = watchedBy(template, place, project, jobs, [...items, forAll]);
      const rule = watched.open.length > 0 ? ruleFor(template, place, watched, except) : undefined;
      const labels = { ...place, ...(project === "" ? {} : { project }) };
      const alerts = [...watched.rules, ...(rule ? [rule] : [])];
      const explanations = await Promise.all(
        alerts.map((alert) =>
          queries.fetchQuery(
            explain({ labels: { ...alert.labels, ...labels, alertname: alert.alert ?? "" } }),
          ),
        ),
      );
      const { ids, title: recipient } = await who.resolve();
      const receivers = (await queries.fetchQuery(objects("receiver"))).items;
      const receiver = receiverFor(ids, recipient, project, receivers);
      const covering = receivers.filter(({ spec }) => ids.every((id) => recipientsOf(spec).includes(id)));
      const isNarrow = project !== "" || place.instance !== undefined;
      const outcome = outcomeOf({
        rule,
        known: watched.rules,
        place,
        project,
        groups: items,
        receiver: receiver.name,
        covering: covering.map(({ name }) => name),
        reach: receiver.documents,
        told: explanations,
        // Only those who see all projects get here without one, and may read the tree.
        whole: isNarrow || (await queries.fetchQuery(routeTree())).children.length === 0,
      });
      const rules = watched.rules.map(({ alert }) => alert ?? "");
      setChosen({ wish: preset, outcome, recipient, rules, rule: rule?.alert ?? undefined });
    } catch (problem) {
      setError(problem);
    }
    setBusy(false);
  };

  const list = (items: string[]) => new Intl.ListFormat(i18n.language, { style: "narrow" }).format(items);
  const localized = (text: RuleTemplate["about"] | undefined) => text?.[known(i18n.language)] ?? "";
  const recipient = chosen?.recipient ?? "";
  const where = place.instance ?? place.project ?? "";
  const title = where === "" ? t("first.title") : t("first.title_of", { where });
  return (
    <Dialog opened title={title} close={close} size={620}>
      <Stale query={templates} title={t("first.failed")} />
      <Stale query={groups} title={t("first.failed")} />
      <Stale query={measuredQuery} title={t("first.failed")} />
      {ready ? (
        <div className={style.dialog}>
          <RecipientFields who={who} project={project} help={help} showsErrors={missing} />
          {shared || own ? null : (
            <ObjectSelect kind="project" label={t("dimension.project")} value={named} change={setNamed} />
          )}
          {missing && !shared && project === "" ? (
            <Text size="sm" c="var(--mantine-color-error)" role="alert">
              {t("first.whose")}
            </Text>
          ) : null}
          {error === null ? null : <ProblemBox error={error} title={t("first.failed")} />}
          <OutcomeNotice chosen={chosen} told={recipient} />
          {/* biome-ignore lint/a11y/useSemanticElements: buttons that belong together, not fields */}
          <div
            role="group"
            aria-label={t("first.when")}
            aria-busy={busy || undefined}
            className={style.wishes}
          >
            <Text size="sm" fw={500}>
              {t("first.when")}
            </Text>
            {all.map((preset) => {
              const template = templateOf(preset, usual);
              const jobs = template ? jobsOf(template, samples, readyOf(preset).except) : [];
              return jobs.length > 0 ? (
                <Ready
                  key={preset}
                  wish={preset}
                  about={localized(template?.about)}
                  choose={() => void choose(preset)}
                />
              ) : (
                <Lacking key={preset} wish={preset} anywhere={where === ""} />
              );
            })}
          </div>
        </div>
      ) : templates.error || groups.error ? null : (
        <Loading rows={8} />
      )}
      {chosen?.outcome.is === "change" ? (
        <ApplyDialog
          confirm
          title={t(`first.of.${chosen.wish}`)}
          documents={chosen.outcome.documents}
          words={[
            ...(chosen.rules.length > 0 ? [t("first.word.known", { rules: list(chosen.rules) })] : []),
            ...(chosen.rule ? [t("first.word.rule", { rule: chosen.rule })] : []),
            t("first.word.told", { told: recipient }),
          ]}
          said={t("first.said", { told: recipient, wish: t(`first.of.${chosen.wish}`) })}
          close={() => setChosen(null)}
          done={close}
        />
      ) : null}
    </Dialog>
  );
}

/** Why there is nothing to do. */
function OutcomeNotice({ chosen, told }: { chosen: Chosen | null; told: string }) {
  const { t, i18n } = useTranslation();
  if (chosen === null || chosen.outcome.is === "change") return null;
  const rules = new Intl.ListFormat(i18n.language, { style: "narrow" }).format(chosen.rules);
  const { outcome } = chosen;
  return (
    <Alert color="blue" variant="light" role="status" title={t(`first.of.${chosen.wish}`)}>
      {outcome.is === "done" ? (
        t("first.already", { rules, told })
      ) : (
        <>
          {t("first.theirs", { rules, told: outcome.title })}{" "}
          <TextLink size="sm" to="/recipients">
            {t("nav.recipients")}
          </TextLink>
        </>
      )}
    </Alert>
  );
}

interface ReadyProps {
  wish: Preset;
  about: string;
  choose: () => void;
}

function Ready({ wish, about, choose }: ReadyProps) {
  const { t } = useTranslation();
  const Icon = icons[wish];
  return (
    <UnstyledButton className={style.wish} onClick={choose}>
      <Icon size={22} stroke={1.7} aria-hidden />
      <span>
        {t(`first.of.${wish}`)}
        <span className={style.about}>{about}</span>
      </span>
    </UnstyledButton>
  );
}

/** Nothing collects the needed metrics: links to where that can be set up for the cluster. */
function Lacking({ wish, anywhere }: { wish: Preset; anywhere: boolean }) {
  const { t } = useTranslation();
  const { pack } = readyOf(wish);
  const Icon = icons[wish];
  const mayAdd = useMayChange("target");
  if (!anywhere || pack === undefined) return null;
  return (
    <div className={style.lacking}>
      <Icon size={22} stroke={1.7} aria-hidden />
      <span>
        {t(`first.of.${wish}`)}
        <span className={style.about}>
          {t("first.nothing")}{" "}
          {mayAdd ? (
            <TextLink size="sm" to="/packs/$name" params={{ name: pack }} search={{}}>
              {t(`first.add.${wish as "website" | "certificate"}`)}
            </TextLink>
          ) : null}
        </span>
      </span>
    </div>
  );
}

/** Imports existing files as objects: choose or paste, review, apply. */
import { Button, Checkbox, Group, List, Select, Stack, Text, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Imported, planImport, runImport } from "../../api/import";
import { projects } from "../../api/queries";
import { useScope } from "../../app/useScope";
import { isEmpty, listOfSources, noSources, SourcesInput } from "../../parts/form/SourcesInput";
import { NeedsRight } from "../../parts/NeedsRight";
import { Panel } from "../../parts/Panel";
import { PlanView } from "../../parts/PlanView";
import { ProblemBox } from "../../parts/Problem";
import { useUndo } from "../../parts/useUndo";
import { changesOf, planOf } from "./imported";

export function Import() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const scope = useScope();
  const undo = useUndo();
  const known = useQuery(projects()).data?.items ?? [];
  const [project, setProject] = useState(scope.project ?? "");
  const [sources, setSources] = useState(noSources);
  const [partial, setPartial] = useState(false);
  const [oldHost, setOldHost] = useState<string | null>(null);
  const [response, setResponse] = useState<Imported | null>(null);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const close = () => void navigate({ to: "/rules", search: true });
  const usual = { ...(project === "" ? {} : { project }), ...(oldHost ? { old_host: oldHost.trim() } : {}) };

  const ask = async (plan?: string) => {
    setBusy(true);
    setError(null);
    try {
      const list = listOfSources(sources);
      if (plan === undefined) return setResponse(await planImport(list, usual, partial));
      const done = await runImport(list, usual, partial, plan);
      undo(t("rules.import.done", { count: changesOf(done).length }), { revision: done.index ?? undefined });
      close();
    } catch (problem) {
      setError(problem);
    } finally {
      setBusy(false);
    }
  };
  /** A change invalidates the preview. */
  const anew = (change: () => void) => {
    change();
    setResponse(null);
  };
  const needsOldHost = response?.files.some((file) =>
    file.problems.some((it) => it.message.includes("--old-host")),
  );
  const good = response !== null && changesOf(response).length > 0;

  return (
    <Panel title={t("rules.import.title")} close={close} size={820}>
      <NeedsRight kind="rule-group">
        <Stack gap="md">
          <Select
            label={t("dimension.project")}
            description={t("rules.import.project_help")}
            searchable
            clearable
            data={known.map((each) => ({ value: each.name, label: each.spec.title || each.name }))}
            value={project === "" ? null : project}
            onChange={(value) => anew(() => setProject(value ?? ""))}
          />
          <SourcesInput
            label={t("rules.import.text")}
            placeholder={"groups:\n  - name: disks\n    rules:\n      - alert: DiskFull\n        expr: …"}
            choose={t("rules.import.choose")}
            rows={[8, 22]}
            value={sources}
            change={(value) => anew(() => setSources(value))}
          />
          {error === null ? null : <ProblemBox error={error} title={t("rules.import.refused")} />}
          {response === null ? null : <Read answer={response} />}
          {response === null ? null : <Comparison plan={response} />}
          {needsOldHost || oldHost !== null ? (
            <TextInput
              label={t("rules.import.old_host")}
              description={t("rules.import.old_host_help")}
              value={oldHost ?? ""}
              onChange={(event) => {
                const { value } = event.currentTarget;
                anew(() => setOldHost(value));
              }}
            />
          ) : null}
          {response?.files.some((file) => file.problems.length > 0) ? (
            <Checkbox
              label={t("rules.import.partial")}
              checked={partial}
              onChange={(event) => {
                const { checked } = event.currentTarget;
                anew(() => setPartial(checked));
              }}
            />
          ) : null}
          {good ? <PlanView plan={planOf(response)} /> : null}
          <Group justify="flex-end">
            <Button variant="default" onClick={close}>
              {t("action.cancel")}
            </Button>
            {good ? (
              <Button key="apply" loading={busy} onClick={() => void ask(response.plan)}>
                {t("review.apply")}
              </Button>
            ) : (
              <Button key="review" loading={busy} disabled={isEmpty(sources)} onClick={() => void ask()}>
                {t("rules.import.review")}
              </Button>
            )}
          </Group>
        </Stack>
      </NeedsRight>
    </Panel>
  );
}

/** The differences themselves are listed as problems of their files. */
function Comparison({ plan: { comparison, files } }: { plan: Imported }) {
  const { t } = useTranslation();
  if (!comparison) return null;
  const compared = (["targets", "rules", "routes"] as const).filter((part) => comparison[part].total > 0);
  const lines = [
    ...compared.map((part) => t(`rules.import.same.${part}`, comparison[part])),
    ...(files.some((file) => file.left_out) ? [t("rules.import.if_all")] : []),
    ...comparison.not_compared.map((what) => t("rules.import.not_compared", { what })),
    ...comparison.intended.map((what) => t("rules.import.intended", { what })),
  ];
  return (
    <div>
      <Text size="sm" fw={600}>
        {t("rules.import.comparison")}
      </Text>
      <List size="sm">
        {lines.map((line) => (
          <List.Item key={line}>{line}</List.Item>
        ))}
      </List>
    </div>
  );
}

/** What each file is, what is wrong with it, and what was decided about it. */
function Read({ answer }: { answer: Imported }) {
  const { t } = useTranslation();
  return answer.files.map(({ file, kind, encoding, problems, notes }) => (
    <div key={file}>
      <Text size="sm" fw={600}>
        {[file, t(`rules.import.kind.${kind as "rules"}`), encoding]
          .filter((part) => part !== "")
          .join(" · ")}
      </Text>
      <List size="sm">
        {[...problems, ...notes].slice(0, 50).map(({ line, code, message }) => (
          <List.Item key={`${line} ${message}`} c={code === "WK-1051" ? "dimmed" : "var(--wk-critical)"}>
            {line ? `${t("rules.import.line", { line })} ` : null}
            {message}
          </List.Item>
        ))}
      </List>
    </div>
  ));
}

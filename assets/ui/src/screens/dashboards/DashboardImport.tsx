/** Imports Grafana dashboards from files or pasted text, after a preview of each panel. */
import { Button, Group, Select, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Imported, planImport, runImport } from "../../api/import";
import { projects } from "../../api/queries";
import { useMayChangeShared } from "../../app/session";
import { useScope } from "../../app/useScope";
import { isEmpty, listOfSources, noSources, SourcesInput } from "../../parts/form/SourcesInput";
import { NeedsRight } from "../../parts/NeedsRight";
import { Panel } from "../../parts/Panel";
import { ProblemBox } from "../../parts/Problem";
import { useUndo } from "../../parts/useUndo";
import { ImportPlan, isImportable } from "./ImportPlan";

export function DashboardImport() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const scope = useScope();
  const undo = useUndo();
  const shared = useMayChangeShared("dashboard");
  const known = useQuery(projects()).data?.items ?? [];
  const [project, setProject] = useState(scope.project ?? "");
  const [sources, setSources] = useState(noSources);
  const [response, setResponse] = useState<Imported>();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const close = () => void navigate({ to: "/dashboards" });
  const isReady = response !== undefined && isImportable(response);

  const ask = async () => {
    setBusy(true);
    setError(null);
    const list = listOfSources(sources);
    const usual = project === "" ? {} : { project };
    try {
      if (response === undefined || !isReady) return setResponse(await planImport(list, usual, false));
      const done = await runImport(list, usual, false, response.plan);
      const objects = done.files.flatMap((file) => file.objects);
      undo(t("dashboards.import.done", { count: objects.length }), { revision: done.index ?? undefined });
      const [only] = objects;
      if (only && objects.length === 1)
        await navigate({ to: "/dashboards/$name", params: { name: only.name } });
      else close();
    } catch (problem) {
      setError(problem);
    } finally {
      setBusy(false);
    }
  };
  /** A change invalidates the preview. */
  const anew = (change: () => void) => {
    change();
    setResponse(undefined);
    setError(null);
  };
  return (
    <Panel title={t("dashboards.import.title")} close={close} size={820}>
      <NeedsRight kind="dashboard">
        <Stack gap="md">
          <Select
            label={t("dimension.project")}
            description={t(shared ? "dashboards.owner_help" : "form.owner_own")}
            searchable
            clearable={shared}
            clearButtonProps={{ "aria-label": t("action.clear") }}
            placeholder={t(shared ? "dashboards.shared" : "form.choose")}
            data={known.map((each) => ({ value: each.name, label: each.spec.title || each.name }))}
            value={project === "" ? null : project}
            onChange={(value) => anew(() => setProject(value ?? ""))}
          />
          <SourcesInput
            label={t("dashboards.import.text")}
            description={t("dashboards.import.text_help")}
            choose={t("dashboards.import.choose")}
            accept=".json,application/json"
            rows={[6, 14]}
            value={sources}
            change={(value) => anew(() => setSources(value))}
          />
          {error === null ? null : <ProblemBox error={error} title={t("dashboards.import.refused")} />}
          {response ? <ImportPlan answer={response} /> : null}
          <Group justify="flex-end">
            <Button variant="default" onClick={close}>
              {t("action.cancel")}
            </Button>
            <Button loading={busy} disabled={isEmpty(sources)} onClick={() => void ask()}>
              {t(isReady ? "dashboards.import.action" : "dashboards.import.check")}
            </Button>
          </Group>
        </Stack>
      </NeedsRight>
    </Panel>
  );
}

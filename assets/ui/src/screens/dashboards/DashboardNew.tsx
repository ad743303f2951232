/** The drawer for a new dashboard: empty, a copy, or with queries from Explore. */
import { Stack, Text, TextInput } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create } from "../../api/changes";
import { builtInDashboard, dashboard, dashboards, type Model } from "../../api/dashboards";
import { useMayChangeShared } from "../../app/session";
import { text } from "../../parts/dashboard/json";
import { titleOfModel } from "../../parts/dashboard/parts";
import { FormButtons } from "../../parts/form/FormButtons";
import { OwnerField, useOwner } from "../../parts/form/OwnerField";
import { first, idOf, ownerFault } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import { Loading } from "../../parts/Loading";
import { NeedsRight } from "../../parts/NeedsRight";
import { Panel } from "../../parts/Panel";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";

const route = getRouteApi("/dashboards/add/new");

export function DashboardNew() {
  const { t, i18n } = useTranslation();
  const { of, built_in } = route.useSearch();
  const navigate = useNavigate();
  const own = useQuery({ ...dashboard(of ?? ""), enabled: of !== undefined });
  const builtIn = useQuery({
    ...builtInDashboard(built_in ?? "", i18n.language),
    enabled: built_in !== undefined,
  });
  const query = built_in === undefined ? own : builtIn;
  const isCopy = (of ?? built_in) !== undefined;
  const close = () => void navigate({ to: "/dashboards" });
  return (
    <Panel title={t(isCopy ? "dashboards.copy" : "dashboards.new")} close={close}>
      <NeedsRight kind="dashboard">
        {isCopy ? <Stale query={query} title={t("dashboards.one_failed")} /> : null}
        {isCopy && query.data === undefined ? (
          query.error ? null : (
            <Loading />
          )
        ) : (
          <Form origin={query.data?.spec} close={close} />
        )}
      </NeedsRight>
    </Panel>
  );
}

function Form({ origin, close }: { origin: Model | undefined; close: () => void }) {
  const { t } = useTranslation();
  const { add } = route.useSearch();
  const navigate = useNavigate();
  const shared = useMayChangeShared("dashboard");
  const owner = useOwner("dashboard");
  const copied = origin ? t("dashboards.copy_of", { title: titleOfModel(origin) }) : "";
  const fields = useFields(
    { title: copied, project: text(origin?.project) ?? owner },
    ({ title, project }) => ({
      title: first([title.trim() !== "", "required"]),
      project: ownerFault({ project }, shared),
    }),
  );
  const queries = useQueryClient();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const { draft, set, field, settle } = fields;

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    if (!settle()) return;
    setBusy(true);
    setError(null);
    const { title, project } = draft;
    // Its number elsewhere belongs to the original.
    const { uid: _, project: __, ...rest } = origin ?? { schemaVersion: 39, panels: [] };
    const spec = { ...rest, title: title.trim(), ...(project ? { project } : {}) };
    try {
      const { items } = await queries.fetchQuery({ ...dashboards({}, undefined, "en"), staleTime: 0 });
      const name = idOf(
        title,
        "dashboard",
        items.map((it) => it.name),
      );
      await create("dashboards", { kind: "dashboard", name, spec });
      await navigate({ to: "/dashboards/$name", params: { name }, search: { edit: true, add } });
    } catch (problem) {
      setError(problem);
      setBusy(false);
    }
  };
  return (
    <form onSubmit={(event) => void submit(event)} noValidate>
      <Stack gap="md">
        {error === null ? null : <ProblemBox error={error} title={t("dashboards.not_saved")} />}
        <TextInput
          {...field("title")}
          data-autofocus
          withAsterisk
          label={t("form.name")}
          value={draft.title}
          onChange={({ currentTarget: { value } }) => set({ title: value })}
        />
        <OwnerField
          kind="dashboard"
          value={draft.project}
          change={(project) => set({ project })}
          field={field}
          help={t("dashboards.owner_help")}
        />
        {add ? <Text size="sm">{t("dashboards.with_queries", { count: add.length })}</Text> : null}
        <FormButtons cancel={close} loading={busy}>
          {t("dashboards.create")}
        </FormButtons>
      </Stack>
    </form>
  );
}

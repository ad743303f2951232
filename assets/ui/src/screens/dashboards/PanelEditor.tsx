/** The drawer for editing a panel, with a live preview above the form. */
import { Button, Group, Select, Stack, Textarea, TextInput } from "@mantine/core";
import { lazy, Suspense, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Model } from "../../api/dashboards";
import { idOf, withPanel } from "../../parts/dashboard/edit";
import {
  type Form,
  type FormQuery,
  formOf,
  type OfferedType,
  offeredTypes,
  panelOfForm,
} from "../../parts/dashboard/form";
import type { Chosens } from "../../parts/dashboard/interpolate";
import { allPanels } from "../../parts/dashboard/parts";
import { offeredUnits } from "../../parts/dashboard/units";
import { variablesOf } from "../../parts/dashboard/variables";
import { AddRow, RemoveRow } from "../../parts/form/RowButtons";
import { Loading } from "../../parts/Loading";
import { Panel as Drawer } from "../../parts/Panel";
import board from "./Board.module.css";
import style from "./Editing.module.css";
import { Panel } from "./Panel";
import { Thresholds } from "./Thresholds";

const PromqlEditor = lazy(() => import("../../parts/PromqlEditor"));

interface PanelEditorProps {
  model: Model;
  id: number;
  chosens: Chosens;
  change: (step: (model: Model) => Model) => void;
  /** Receives whether the edit was applied. */
  close: (isDone: boolean) => void;
}

const WIDTH = 760;
const preview = { x: 0, y: 0, w: 24, h: 8 };

export function PanelEditor({ model, id, chosens, change, close }: PanelEditorProps) {
  const { t } = useTranslation();
  const raw = useMemo(() => allPanels(model).find((panel) => idOf(panel) === id) ?? {}, [model, id]);
  const [form, setForm] = useState(() => formOf(raw));
  /** The form as last run, so that a half-typed expression is not queried. */
  const [applied, setApplied] = useState(form);
  const put = (part: Partial<Form>) => {
    setForm((before) => ({ ...before, ...part }));
    if (!("queries" in part)) setApplied((before) => ({ ...before, ...part }));
  };
  const shown = useMemo(() => panelOfForm(raw, applied), [raw, applied]);
  const isRow = form.type === "row";
  const isText = form.type === "text";
  const repeats = variablesOf(model).filter(({ multi, all }) => multi || all);
  const done = () => {
    change((before) => withPanel(before, id, (panel) => panelOfForm(panel, form)));
    close(true);
  };
  return (
    <Drawer
      title={t(isRow ? "dashboards.form.row" : "dashboards.form.panel")}
      close={() => close(false)}
      size={WIDTH}
    >
      {isRow ? null : (
        <div className={`${board.grid} ${style.preview}`}>
          <Panel raw={shown} place={preview} chosens={chosens} level={3} tools={<span />} />
        </div>
      )}
      <Stack gap="md">
        <TextInput
          data-autofocus
          label={t("form.title")}
          value={form.title}
          onChange={(event) => put({ title: event.currentTarget.value })}
        />
        {isRow ? null : (
          <>
            <Select
              label={t("dashboards.form.type")}
              allowDeselect={false}
              data={[
                ...offeredTypes.map((type) => ({
                  value: type as string,
                  label: t(`dashboards.type.${type}`),
                })),
                ...(offeredTypes.includes(form.type as OfferedType)
                  ? []
                  : [{ value: form.type, label: form.type }]),
              ]}
              value={form.type}
              onChange={(type) => type && put({ type })}
            />
            <TextInput
              label={t("dashboards.form.description")}
              value={form.description}
              onChange={(event) => put({ description: event.currentTarget.value })}
            />
          </>
        )}
        {isText ? (
          <Textarea
            label={t("dashboards.form.content")}
            description={t("dashboards.form.content_help")}
            autosize
            minRows={6}
            maxRows={20}
            value={form.content}
            onChange={(event) => put({ content: event.currentTarget.value })}
          />
        ) : isRow ? null : (
          <>
            <Queries
              queries={form.queries}
              put={(queries) => put({ queries })}
              ask={(queries) => setApplied({ ...form, queries: [...queries] })}
            />
            <Numbers form={form} put={put} />
            <Thresholds steps={form.steps} put={(steps) => put({ steps })} />
          </>
        )}
        {repeats.length > 0 ? (
          <Select
            label={t("dashboards.form.repeat")}
            clearable
            clearButtonProps={{ "aria-label": t("action.clear") }}
            placeholder={t("form.none")}
            data={repeats.map(({ name, label }) => ({ value: name, label }))}
            value={form.repeat || null}
            onChange={(repeat) => put({ repeat: repeat ?? "" })}
          />
        ) : null}
        <Group justify="flex-end">
          <Button variant="default" onClick={() => close(false)}>
            {t("action.cancel")}
          </Button>
          <Button onClick={done}>{t("dashboards.form.done")}</Button>
        </Group>
      </Stack>
    </Drawer>
  );
}

interface QueriesProps {
  queries: readonly FormQuery[];
  put: (queries: FormQuery[]) => void;
  /** Runs the queries. */
  ask: (queries: readonly FormQuery[]) => void;
}

function Queries({ queries, put, ask }: QueriesProps) {
  const { t } = useTranslation();
  const changed = (at: number, part: Partial<FormQuery>) =>
    queries.map((query, place) => (place === at ? { ...query, ...part } : query));
  const change = (at: number, part: Partial<FormQuery>) => put(changed(at, part));
  return (
    <Stack gap="xs">
      {queries.map((query, at) => {
        const name = t("dashboards.form.query", { number: at + 1 });
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: a query is its place
          <Stack key={at} gap={8} className={style.query}>
            <Suspense fallback={<Loading rows={1} />}>
              <PromqlEditor
                label={name}
                value={query.expr}
                change={(expr) => change(at, { expr })}
                submit={(expr) => ask(changed(at, { expr }))}
                leave={() => ask(queries)}
                placeholder={t("dashboards.form.expr")}
              />
            </Suspense>
            <Group gap="xs" align="flex-end" wrap="nowrap">
              <TextInput
                size="xs"
                flex={1}
                label={t("dashboards.form.legend")}
                placeholder="{{instance}}"
                value={query.legend}
                onChange={(event) => change(at, { legend: event.currentTarget.value })}
                onBlur={() => ask(queries)}
              />
              {queries.length > 1 ? (
                <RemoveRow
                  size={30}
                  label={t("dashboards.remove", { title: name })}
                  remove={() => put(queries.filter((_, place) => place !== at))}
                />
              ) : null}
            </Group>
          </Stack>
        );
      })}
      <AddRow size="compact-sm" add={() => put([...queries, { raw: {}, expr: "", legend: "" }])}>
        {t("dashboards.form.add_query")}
      </AddRow>
    </Stack>
  );
}

function Numbers({ form, put }: { form: Form; put: (part: Partial<Form>) => void }) {
  const { t } = useTranslation();
  const isOffered = form.unit === "" || offeredUnits.some((unit) => unit === form.unit);
  return (
    <Group grow align="flex-start">
      <Select
        label={t("dashboards.form.unit")}
        searchable
        clearable
        clearButtonProps={{ "aria-label": t("action.clear") }}
        placeholder={t("form.none")}
        nothingFoundMessage={t("form.nothing_found")}
        data={[
          ...offeredUnits.map((unit) => ({ value: unit as string, label: t(`dashboards.unit.${unit}`) })),
          ...(isOffered ? [] : [{ value: form.unit, label: form.unit }]),
        ]}
        value={form.unit || null}
        onChange={(unit) => put({ unit: unit ?? "" })}
      />
      {(["decimals", "min", "max"] as const).map((name) => (
        <TextInput
          key={name}
          inputMode="decimal"
          label={t(`dashboards.form.${name}`)}
          value={form[name]}
          onChange={(event) => put({ [name]: event.currentTarget.value })}
        />
      ))}
    </Group>
  );
}

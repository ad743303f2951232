/** The dashboard editor. Nothing is written before Save, and nobody's change is overwritten. */
import { Alert, Button, Group } from "@mantine/core";
import { IconArrowBackUp, IconPlus } from "@tabler/icons-react";
import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { replace } from "../../api/changes";
import { type Dashboard, dashboard, type Model } from "../../api/dashboards";
import { Problem } from "../../api/http";
import { type Added, panelFor, withNewPanel, withNewRow } from "../../parts/dashboard/edit";
import { titleOfModel } from "../../parts/dashboard/parts";
import { Page } from "../../parts/Page";
import { ProblemBox } from "../../parts/Problem";
import { useUndo } from "../../parts/useUndo";
import { Board } from "./Board";
import { Conflict } from "./Conflict";
import { EditedParts } from "./EditedParts";
import { PanelEditor } from "./PanelEditor";
import { Settings } from "./Settings";
import type { DashboardSearch } from "./search";
import { useDraft } from "./useDraft";

interface EditingProps {
  object: Dashboard;
  search: DashboardSearch;
  /** `replace`: Back does not lead there again. */
  show: (change: DashboardSearch, replace?: boolean) => void;
}

const isConflict = (error: unknown) => error instanceof Problem && [409, 412].includes(error.status);

export function Editing({ object, search, show }: EditingProps) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const undo = useUndo();
  const draft = useDraft(object);
  const { model, change } = draft;
  /** The id of the panel being edited, or the dashboard's settings. */
  const [open, setOpen] = useState<number | "settings">();
  /** The panel was just added, and is removed if the edit is cancelled. */
  const [isFresh, setFresh] = useState(false);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  /** Somebody else has saved meanwhile. */
  const [theirs, setTheirs] = useState<Dashboard>();
  const { name } = object;
  const title = titleOfModel(model, name);
  const leave = () => show({ edit: undefined }, true);

  const add = (make: (model: Model) => Added) => {
    const { model: next, id } = make(model);
    change(() => next);
    setOpen(id);
    setFresh(true);
  };
  const close = (isDone = true) => {
    if (isFresh && !isDone) draft.undo?.();
    setOpen(undefined);
    setFresh(false);
  };
  useAdded(search.add, (exprs) => {
    change((before) => exprs.reduce((now, expr) => withNewPanel(now, panelFor(expr, expr)).model, before));
    show({ add: undefined }, true);
  });

  const save = async (spec = model, revision = draft.revision) => {
    setBusy(true);
    setError(null);
    try {
      const document = { kind: "dashboard", name, labels: object.labels, spec };
      const done = await replace("dashboards", document, revision);
      draft.forget();
      await queries.invalidateQueries({ queryKey: ["dashboards"] });
      undo(t("dashboards.saved", { title: titleOfModel(spec, name) }), done);
      leave();
    } catch (problem) {
      const now = isConflict(problem)
        ? await queries.fetchQuery({ ...dashboard(name), staleTime: 0 }).catch(() => undefined)
        : undefined;
      // Somebody may have deleted it.
      if (now) setTheirs(now);
      else setError(problem);
    } finally {
      setBusy(false);
    }
  };
  const discard = () => {
    draft.forget();
    leave();
  };

  return (
    <Page
      title={t("dashboards.editing", { title })}
      lead={t("dashboards.editing_keys")}
      actions={
        <>
          <Button variant="default" onClick={discard}>
            {t(draft.isChanged ? "dashboards.discard" : "action.cancel")}
          </Button>
          <Button loading={busy} disabled={!draft.isChanged} onClick={() => void save()}>
            {t("dashboards.save")}
          </Button>
        </>
      }
    >
      {draft.isRestored ? (
        <Alert color="blue" variant="outline" py="xs" role="status">
          {t("dashboards.restored")}
        </Alert>
      ) : null}
      {error === null ? null : <ProblemBox error={error} title={t("dashboards.not_saved")} />}
      <Group gap="xs">
        <Button
          variant="default"
          leftSection={<IconPlus size={16} aria-hidden />}
          onClick={() => add((before) => withNewPanel(before, panelFor("", "")))}
        >
          {t("dashboards.add_panel")}
        </Button>
        <Button
          variant="default"
          onClick={() => add((before) => withNewRow(before, t("dashboards.new_row")))}
        >
          {t("dashboards.add_row")}
        </Button>
        <Button variant="default" onClick={() => setOpen("settings")}>
          {t("dashboards.settings.title")}
        </Button>
        <Button
          variant="default"
          disabled={draft.undo === undefined}
          leftSection={<IconArrowBackUp size={16} aria-hidden />}
          onClick={draft.undo}
        >
          {t("dashboards.undo")}
        </Button>
      </Group>
      <Board {...{ model, search, show }}>
        {({ chosens }) => (
          <>
            <EditedParts model={model} chosens={chosens} change={change} edit={setOpen} />
            {open === "settings" ? (
              <Settings model={model} close={close} save={(next) => change(() => next)} />
            ) : open === undefined ? null : (
              <PanelEditor key={open} {...{ model, chosens, change }} id={open} close={close} />
            )}
          </>
        )}
      </Board>
      {theirs ? (
        <Conflict
          base={draft.base}
          mine={model}
          theirs={theirs}
          close={() => setTheirs(undefined)}
          keep={(spec) => {
            setTheirs(undefined);
            void save(spec, theirs.revision);
          }}
          discard={discard}
        />
      ) : null}
    </Page>
  );
}

/** Consumes, once, the expressions passed in the URL. */
function useAdded(exprs: string[] | undefined, take: (exprs: string[]) => void) {
  const taken = useRef(false);
  const latest = useRef(take);
  latest.current = take;
  useEffect(() => {
    if (exprs === undefined || taken.current) return;
    taken.current = true;
    latest.current(exprs);
  }, [exprs]);
}

/** Runs ad hoc Prometheus queries. The state is kept in the URL. */
import { Button, Group, SegmentedControl } from "@mantine/core";
import { IconHistory, IconListSearch, IconPlus } from "@tabler/icons-react";
import { useQueryClient } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { lazy, Suspense, useEffect, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { useSession } from "../../app/session";
import { fixed, intervalOf, written } from "../../app/timeRange";
import { CopyButton } from "../../parts/Copy";
import { RegionNotice, RegionPicker } from "../../parts/graphs/RegionPicker";
import { TimeRange } from "../../parts/graphs/TimeRange";
import { Page } from "../../parts/Page";
import style from "./Explore.module.css";
import { Query } from "./Query";
import { keepPast, readPast, remember } from "./queryHistory";
import { added, ask, askedOf, follow, type Row, rowOf } from "./rows";
import { type ExploreSearch, MOST_QUERIES } from "./search";

const MetricBrowser = lazy(async () => ({ default: (await import("./MetricBrowser")).MetricBrowser }));
const PastQueries = lazy(async () => ({ default: (await import("./PastQueries")).PastQueries }));

const route = getRouteApi("/explore");

export function Explore() {
  const { t } = useTranslation();
  const { e: exprs, view, region, from, to } = route.useSearch();
  const navigate = route.useNavigate();
  const queries = useQueryClient();
  const user = useSession().session?.user ?? "";
  const [rows, setRows] = useState<readonly Row[]>(() => follow([], exprs ?? []));
  const [open, setOpen] = useState<"metrics" | "past" | undefined>(undefined);
  const time = useMemo(() => ({ from, to }), [from, to]);

  useEffect(() => setRows((before) => follow(before, exprs ?? [])), [exprs]);

  const show = (next: ExploreSearch) =>
    void navigate({ to: ".", search: (before) => ({ ...before, ...next }) });
  const run = (next: readonly Row[]) => {
    const submitted = ask(next);
    const now = askedOf(submitted);
    setRows(submitted);
    if (now.length > 0) keepPast(user, remember(readPast(user), now, Date.now()));
    // Running the same query again refetches it.
    for (const key of ["series", "values"]) void queries.invalidateQueries({ queryKey: [key] });
    show({ e: now.length > 0 ? now : undefined });
  };
  const put = (id: number, text: string) => rows.map((row) => (row.id === id ? { ...row, text } : row));
  const choose = (expr: string) => {
    setOpen(undefined);
    run(added(rows, expr));
  };

  return (
    <Page
      title={t("explore.title")}
      lead={<span id="explore-keys">{t("explore.keys")}</span>}
      actions={
        <>
          <Button
            variant="default"
            leftSection={<IconListSearch size={16} aria-hidden />}
            onClick={() => setOpen("metrics")}
          >
            {t("explore.metrics.title")}
          </Button>
          <Button
            variant="default"
            leftSection={<IconHistory size={16} aria-hidden />}
            onClick={() => setOpen("past")}
          >
            {t("explore.past.title")}
          </Button>
        </>
      }
    >
      <div className={style.bar}>
        <TimeRange time={time} change={(next) => show({ from: undefined, to: undefined, ...next })} />
        <Group gap="xs">
          <RegionPicker region={region} choose={(next) => show({ region: next })} />
          <SegmentedControl
            size="xs"
            aria-label={t("explore.view")}
            value={view ?? "graph"}
            onChange={(value) => show({ view: value === "table" ? "table" : undefined })}
            data={[
              { value: "graph", label: t("explore.as.graph") },
              { value: "table", label: t("explore.as.table") },
            ]}
          />
          <CopyButton value={linkOf} label={t("explore.link")} />
        </Group>
      </div>
      <RegionNotice region={region} />
      {rows.map((row, at) => (
        <Query
          key={row.id}
          row={row}
          name={t("explore.query", { number: at + 1 })}
          time={time}
          region={region}
          table={view === "table"}
          change={(text) => setRows(put(row.id, text))}
          run={(text) => run(put(row.id, text))}
          remove={rows.length > 1 ? () => run(rows.filter(({ id }) => id !== row.id)) : undefined}
          zoom={(start, end) => show(fixed({ from: start, to: end }, Date.now() / 1000))}
        />
      ))}
      {rows.length < MOST_QUERIES ? (
        <Button
          className={style.more}
          variant="default"
          leftSection={<IconPlus size={16} aria-hidden />}
          onClick={() => setRows([...rows, rowOf("")])}
        >
          {t("explore.add")}
        </Button>
      ) : null}
      <Suspense>
        {open === "metrics" ? (
          <MetricBrowser region={region} close={() => setOpen(undefined)} choose={choose} />
        ) : null}
        {open === "past" ? (
          <PastQueries close={() => setOpen(undefined)} choose={choose} user={user} />
        ) : null}
      </Suspense>
    </Page>
  );

  /** Links to the absolute range shown now; a relative one would have moved when the link is opened. */
  function linkOf(): string {
    const link = new URL(window.location.href);
    const span = intervalOf(time, Date.now() / 1000);
    link.searchParams.set("from", written(span.from));
    link.searchParams.set("to", written(span.to));
    return link.href;
  }
}

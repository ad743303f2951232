/** Availability, outages and the load of machines over any period, for print and as CSV. */
import { Alert, Button, Group, SegmentedControl, TextInput } from "@mantine/core";
import { IconMail, IconPrinter } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { ALL_PROJECTS, overview, periodReport } from "../../api/overview";
import { texts } from "../../app/i18n";
import { useMayEverywhere } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { isDate, midnight, today } from "../../parts/days";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { ProblemBox } from "../../parts/Problem";
import { shortSpan } from "../../parts/time";
import style from "../home/Home.module.css";
import { MonitorTable, OutageTable } from "./MonitorTables";
import { instants, PRESETS, presetPeriod } from "./period";
import { GROUPINGS, groupsOf } from "./rows";
import { AvailabilityTable, MachineTable } from "./Tables";

const Schedules = lazy(async () => ({ default: (await import("./Schedules")).Schedules }));

const DailySummary = lazy(async () => {
  const [module] = await Promise.all([import("../first/DailySummary"), texts("first")]);
  return { default: module.DailySummary };
});

const route = getRouteApi("/report");

export function Report() {
  const { t, i18n } = useTranslation();
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const change = (next: Partial<typeof search>) =>
    navigate({ search: (before) => ({ ...before, ...next }), replace: true });
  const week = presetPeriod("week", today());
  const period = {
    from: isDate(search.first) ? search.first : week.from,
    to: isDate(search.last) ? search.last : week.to,
  };
  const by = search.by === "owner" ? "owner" : "department";
  const scope = useScope();
  const isAdmin = useMayEverywhere("admin");
  const [isScheduling, setScheduling] = useState(false);
  const [isDaily, setDaily] = useState(false);
  const report = useQuery(periodReport(scope, instants(period)));
  const projects = useQuery(overview(scope, { limit: ALL_PROJECTS }));
  const error = report.error ?? projects.error;
  const days = new Intl.DateTimeFormat(i18n.language, { dateStyle: "long", timeZone: "UTC" });
  const titles = new Map(projects.data?.items.map(({ project, title }) => [project, title]));
  const projectOf = (name: string) => titles.get(name) || name;
  const file = { name: `watchkeep-${period.from}-${period.to}`, dataFrom: report.data?.data_from };
  return (
    <Page
      title={t("report.title")}
      lead={t("report.period", {
        from: days.format(midnight(period.from)),
        to: days.format(midnight(period.to)),
      })}
      actions={
        <>
          {isAdmin ? (
            <Button variant="default" onClick={() => setDaily(true)}>
              {t("projects.home.daily")}
            </Button>
          ) : null}
          {isAdmin ? (
            <Button
              variant="default"
              leftSection={<IconMail size={16} aria-hidden />}
              onClick={() => setScheduling(true)}
            >
              {t("report.send.open")}
            </Button>
          ) : null}
          <Button
            variant="default"
            leftSection={<IconPrinter size={16} aria-hidden />}
            onClick={() => window.print()}
          >
            {t("projects.home.print")}
          </Button>
        </>
      }
    >
      <Suspense>{isDaily ? <DailySummary close={() => setDaily(false)} /> : null}</Suspense>
      {isScheduling ? (
        <Suspense>
          <Schedules by={by} close={() => setScheduling(false)} />
        </Suspense>
      ) : null}
      <Group align="end" gap="sm" className={style.unprinted}>
        {(["from", "to"] as const).map((edge) => (
          <TextInput
            key={edge}
            type="date"
            label={t(`report.${edge}`)}
            value={period[edge]}
            max={today()}
            onChange={({ currentTarget: { value } }) =>
              isDate(value) && change(edge === "from" ? { first: value } : { last: value })
            }
          />
        ))}
        {PRESETS.map((preset) => {
          const { from, to } = presetPeriod(preset, today());
          return (
            <Button key={preset} variant="default" onClick={() => change({ first: from, last: to })}>
              {t(`report.preset.${preset}`)}
            </Button>
          );
        })}
        <SegmentedControl
          aria-label={t("report.group_by")}
          ml="auto"
          value={by}
          onChange={(value) => change({ by: value === "owner" ? value : undefined })}
          data={GROUPINGS.map((value) => ({ value, label: t(`report.by.${value}`) }))}
        />
      </Group>
      {error ? (
        <ProblemBox error={error} title={t("report.failed")} />
      ) : report.data === undefined || projects.data === undefined ? (
        <Card>
          <Loading rows={6} />
        </Card>
      ) : (
        <>
          <MissingData from={report.data.from} dataFrom={file.dataFrom} />
          <AvailabilityTable
            groups={groupsOf(report.data.items, projects.data.items, by)}
            by={by}
            file={file}
          />
          <OutageTable report={report.data} projectOf={projectOf} file={file} />
          <MonitorTable report={report.data} projectOf={projectOf} file={file} />
          <MachineTable machines={report.data.machines} projects={projects.data.items} file={file} />
        </>
      )}
    </Page>
  );
}

function MissingData({ from, dataFrom }: { from: string; dataFrom: string | null | undefined }) {
  const { t, i18n } = useTranslation();
  if (dataFrom === from) return null;
  const at = Date.parse(dataFrom ?? from) / 1000;
  const when = shortSpan({ from: at, to: at }, i18n.language);
  return (
    <Alert color="yellow" variant="outline" role="status">
      {dataFrom ? t("report.partial", { when }) : t("report.nothing")}
    </Alert>
  );
}

/** One query: its editor, its result and its actions. */
import { ActionIcon, Button, Tooltip } from "@mantine/core";
import { IconBellPlus, IconPlus, IconX } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import type { TimeSearch } from "../../app/timeRange";
import { Card } from "../../parts/Card";
import { LazyExprGraph } from "../../parts/graphs/LazyExprGraph";
import { useGrafanaLink } from "../../parts/graphs/useGrafanaLink";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { OutsideButton } from "../../parts/OutsideButton";
import { NotifyMe } from "../first/NotifyMe";
import { placeOf } from "../first/selectors";
import style from "./Explore.module.css";
import type { Row } from "./rows";
import { examples } from "./suggest";
import { ValueTable } from "./ValueTable";

const PromqlEditor = lazy(() => import("../../parts/PromqlEditor"));
const AddToDashboard = lazy(async () => {
  const [module] = await Promise.all([import("../dashboards/AddToDashboard"), texts("dashboards")]);
  return { default: module.AddToDashboard };
});

interface QueryProps {
  row: Row;
  name: string;
  time: TimeSearch;
  region: string | undefined;
  table: boolean;
  change: (text: string) => void;
  run: (text: string) => void;
  remove: (() => void) | undefined;
  zoom: (from: number, to: number) => void;
}

export function Query({ row, name, time, region, table, change, run, remove, zoom }: QueryProps) {
  const { t } = useTranslation();
  // Rules read only this cluster.
  const writes = useMayChange("rule-group") && region === undefined;
  const collects = useMayChange("dashboard");
  const inGrafana = useGrafanaLink([row.asked], time, region);
  const [putting, setPutting] = useState(false);
  return (
    <Card>
      <div className={style.line}>
        <div className={style.editor}>
          <Suspense fallback={<Loading rows={1} />}>
            <PromqlEditor
              key={region}
              region={region}
              value={row.text}
              change={change}
              submit={run}
              label={name}
              placeholder={t("explore.placeholder")}
              describedBy="explore-keys"
            />
          </Suspense>
        </div>
        <Button onClick={() => run(row.text)}>{t("explore.run")}</Button>
        {remove ? (
          <Tooltip label={t("explore.remove", { name })}>
            <ActionIcon
              variant="subtle"
              color="gray"
              size={36}
              aria-label={t("explore.remove", { name })}
              onClick={remove}
            >
              <IconX size={17} aria-hidden />
            </ActionIcon>
          </Tooltip>
        ) : null}
      </div>
      {row.asked === "" ? (
        <Examples run={run} />
      ) : (
        <div className={style.answer}>
          {table ? (
            <ValueTable expr={row.asked} time={time} region={region} name={name} />
          ) : (
            <Suspense fallback={<Loading rows={6} />}>
              <LazyExprGraph
                title={name}
                expr={row.asked}
                time={time}
                region={region}
                sync="explore"
                zoom={zoom}
              />
            </Suspense>
          )}
          {writes ? (
            <ButtonLink
              to="/rules/new"
              search={{ expr: row.asked }}
              size="compact-sm"
              variant="subtle"
              leftSection={<IconBellPlus size={15} aria-hidden />}
            >
              {t("explore.rule")}
            </ButtonLink>
          ) : null}
          {region ? null : <NotifyMe place={placeOf(row.asked)} size="compact-sm" variant="subtle" />}
          {collects ? (
            <Button
              size="compact-sm"
              variant="subtle"
              leftSection={<IconPlus size={15} aria-hidden />}
              onClick={() => setPutting(true)}
            >
              {t("explore.put")}
            </Button>
          ) : null}
          {inGrafana ? (
            <OutsideButton href={inGrafana} size="compact-sm" variant="subtle">
              {t("graphs.in_grafana")}
            </OutsideButton>
          ) : null}
          {putting ? (
            <Suspense>
              <AddToDashboard expr={row.asked} close={() => setPutting(false)} />
            </Suspense>
          ) : null}
        </div>
      )}
    </Card>
  );
}

function Examples({ run }: { run: (expr: string) => void }) {
  const { t } = useTranslation();
  return (
    <div className={style.examples}>
      <span>{t("explore.examples")}</span>
      {examples.map(([key, expr]) => (
        <Button key={key} size="compact-sm" variant="default" onClick={() => run(expr)}>
          {t(`explore.example.${key}`)}
        </Button>
      ))}
    </div>
  );
}

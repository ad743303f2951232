/** Lists all metrics with their help texts; pressing one shows it. */
import { Button, TextInput, UnstyledButton } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { IconSearch } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { metrics } from "../../api/rules";
import { useScope } from "../../app/useScope";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import style from "./Explore.module.css";
import { queryOf } from "./suggest";

interface MetricBrowserProps {
  region: string | undefined;
  close: () => void;
  choose: (expr: string) => void;
}

const SIZE = 50;
/** The API's page limit. */
const MOST = 1000;

export function MetricBrowser({ region, close, choose }: MetricBrowserProps) {
  const { t } = useTranslation();
  const scope = useScope();
  const [text, setText] = useState("");
  const [limit, setLimit] = useState(SIZE);
  const [debounced] = useDebouncedValue(text.trim(), 150);
  const query = useQuery(metrics(debounced, limit, region));
  const { items = [], total = 0 } = query.data ?? {};
  return (
    <Panel title={t("explore.metrics.title")} close={close}>
      <TextInput
        data-autofocus
        aria-label={t("explore.metrics.search")}
        placeholder={t("explore.metrics.search")}
        leftSection={<IconSearch size={16} aria-hidden />}
        value={text}
        onChange={(event) => {
          setText(event.currentTarget.value);
          setLimit(SIZE);
        }}
      />
      <Stale query={query} title={t("explore.metrics.failed")} />
      {query.data === undefined ? (
        query.error ? null : (
          <Loading rows={8} />
        )
      ) : items.length === 0 ? (
        <Empty title={t("explore.metrics.none")} text={t("explore.metrics.none_text")} />
      ) : (
        <>
          <p className={style.note} role="status">
            {t("explore.metrics.shown", { shown: items.length, count: total })}
          </p>
          <ul className={style.list} aria-busy={query.isPlaceholderData || undefined}>
            {items.map((metric) => (
              <li key={metric.name}>
                <UnstyledButton className={style.item} onClick={() => choose(queryOf(metric, scope))}>
                  <code className={style.metric}>{metric.name}</code>
                  <span className={style.kind}>{[metric.type, metric.unit].filter(Boolean).join(", ")}</span>
                  {metric.help ? <span className={style.help}>{metric.help}</span> : null}
                </UnstyledButton>
              </li>
            ))}
          </ul>
          {items.length < Math.min(total, MOST) ? (
            <Button size="compact-sm" variant="default" onClick={() => setLimit(Math.min(limit * 4, MOST))}>
              {t("explore.metrics.more")}
            </Button>
          ) : null}
        </>
      )}
    </Panel>
  );
}

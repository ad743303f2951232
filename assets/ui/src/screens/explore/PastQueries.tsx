/** The queries of before; they never leave this browser. */
import { Button, UnstyledButton } from "@mantine/core";
import { IconHistory } from "@tabler/icons-react";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Ago } from "../../parts/Ago";
import { Empty } from "../../parts/Empty";
import { Panel } from "../../parts/Panel";
import style from "./Explore.module.css";
import { keepPast, readPast } from "./queryHistory";

interface PastQueriesProps {
  user: string;
  close: () => void;
  choose: (expr: string) => void;
}

export function PastQueries({ user, close, choose }: PastQueriesProps) {
  const { t } = useTranslation();
  const [past, setPast] = useState(() => readPast(user));
  const forget = () => {
    keepPast(user, []);
    setPast([]);
  };
  return (
    <Panel title={t("explore.past.title")} close={close}>
      {past.length === 0 ? (
        <Empty icon={IconHistory} title={t("explore.past.none")} text={t("explore.past.none_text")} />
      ) : (
        <>
          <ul className={style.list}>
            {past.map(({ expr, at }) => (
              <li key={expr}>
                <UnstyledButton className={style.item} onClick={() => choose(expr)}>
                  <code className={style.metric}>{expr}</code>
                  <span className={style.kind}>
                    <Ago at={new Date(at).toISOString()} />
                  </span>
                </UnstyledButton>
              </li>
            ))}
          </ul>
          <Button size="compact-sm" variant="default" onClick={forget}>
            {t("explore.past.forget")}
          </Button>
        </>
      )}
    </Panel>
  );
}

/** The channels with recent delivery failures. */
import { IconSendOff } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { notifications } from "../../api/notifications";
import { useScope } from "../../app/useScope";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip } from "../../parts/Chip";
import { answerWords } from "../../parts/receipt";
import { Stale } from "../../parts/Stale";
import { failedChannels } from "./failed";
import style from "./Home.module.css";
import { Row } from "./rows";

const LOOKED_AT = 100;

export function FailedChannels() {
  const { t } = useTranslation();
  const query = useQuery(notifications(useScope(), { state: "failed", limit: LOOKED_AT }));
  if (query.data === undefined) return <Stale query={query} title={t("list.failed")} />;
  const failed = failedChannels(query.data.items, Date.now());
  if (failed.length === 0) return null;
  return (
    <Card title={t("projects.home.failed_channels")} flush>
      <ul className={style.rows}>
        {failed.map(({ channel, receiver, count, at, answer }) => (
          <Row
            key={`${channel} ${receiver}`}
            to="/notifications"
            search={{ state: "failed", ...(channel ? { channel } : { receiver }) }}
            chip={<Chip tone="critical" icon={IconSendOff} text={t("projects.n_failed", { count })} />}
            what={channel || receiver}
            note={<Ago at={at} />}
            why={answerWords(t, answer)}
          />
        ))}
      </ul>
    </Card>
  );
}

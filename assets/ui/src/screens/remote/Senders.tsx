/** Every Prometheus that sends to a storage, as it goes. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { observedStorages, type Sender } from "../../api/remoteStorages";
import { Ago } from "../../parts/Ago";
import { duration, humanNumber } from "../../parts/number";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import style from "./Remote.module.css";
import { Sentence } from "./Sentence";
import { StateChip } from "./StateChip";

/** Somebody who has just changed it waits for it. */
const LOOK_MS = 3_000;

export function Senders({ name, wantsReading }: { name: string; wantsReading: boolean }) {
  const { t } = useTranslation();
  const observed = useQuery({ ...observedStorages(), refetchInterval: LOOK_MS });
  const seen = observed.data?.find((storage) => storage.name === name);
  return (
    <>
      <Stale query={observed} title={t("remote.failed")} />
      {seen ? (
        <>
          <p>
            <Sentence of={seen} />
          </p>
          <Table
            label={t("remote.senders")}
            head={
              <tr>
                <th>{t("remote.state_head")}</th>
                <th>{t("remote.node")}</th>
                <th>{t("remote.behind")}</th>
                <th data-wide>{t("remote.pending")}</th>
                <th>{t("remote.lost")}</th>
              </tr>
            }
          >
            {seen.senders.map((sender) => (
              <Row key={`${sender.node} ${sender.component}`} sender={sender} />
            ))}
          </Table>
          {seen.senders.map((sender) => (
            <LastError key={`${sender.node} ${sender.component}`} sender={sender} />
          ))}
          {wantsReading && !seen.reads ? <Text size="sm">{t("remote.not_read")}</Text> : null}
        </>
      ) : null}
    </>
  );
}

function Row({ sender }: { sender: Sender }) {
  const { i18n } = useTranslation();
  const { node, state, behind_seconds: behind, pending, failed, dropped } = sender;
  return (
    <tr>
      <td>
        <StateChip state={state} />
      </td>
      <td>{node}</td>
      <td>{typeof behind === "number" ? duration(behind, i18n.language) : "–"}</td>
      <td data-wide>{humanNumber(pending)}</td>
      <td>{humanNumber(failed + dropped)}</td>
    </tr>
  );
}

function LastError({ sender: { node, error } }: { sender: Sender }) {
  const { t } = useTranslation();
  if (!error) return null;
  return (
    <div className={style.answer}>
      <div className={style.head}>{t("remote.last_error", { node })}</div>
      <div>{t(`remote.meaning.${error.meaning}`)}</div>
      <pre className={style.said}>{error.said}</pre>
      <div className={style.quiet}>
        <Ago at={error.at} />
      </div>
    </div>
  );
}

/** The list of changes or audit records; one revision may have changed many objects. */
import { Checkbox } from "@mantine/core";
import { IconArrowBackUp } from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Activity } from "../../api/audit";
import { Ago } from "../../parts/Ago";
import { Chip } from "../../parts/Chip";
import { useKindWords } from "../../parts/kindWords";
import { Table } from "../../parts/Table";
import { ActionChip } from "./ActionChip";
import { isOwn } from "./actor";
import style from "./History.module.css";
import { OutcomeChip } from "./OutcomeChip";
import { useSubject } from "./subject";
import { useVerbWords } from "./verbWords";

interface HistoryListProps {
  items: Activity[];
  busy: boolean;
  /** Revisions to compare. */
  chosen: readonly string[];
  toggle: (revision: string) => void;
}

export function HistoryList({ items, busy, chosen, toggle }: HistoryListProps) {
  const { t } = useTranslation();
  const { word } = useKindWords();
  const [verb, subject] = [useVerbWords(), useSubject()];
  const hasRecords = items.some((it) => "seq" in it);
  return (
    <Table
      label={t("nav.history")}
      busy={busy}
      head={
        <tr>
          <th>{t("history.column.compare")}</th>
          <th>{t(hasRecords ? "history.column.seq" : "history.column.revision")}</th>
          <th>{t("history.column.when")}</th>
          <th>{t("history.column.who")}</th>
          <th>{t("history.column.what")}</th>
          <th>{t("history.column.object")}</th>
          <th data-wide>{t(hasRecords ? "history.column.from" : "history.column.why")}</th>
        </tr>
      }
    >
      {items.map((entry, at) => (
        <tr key={"seq" in entry ? entry.seq : `${entry.revision} ${entry.kind} ${entry.name}`}>
          <td>
            {!entry.revision || items[at - 1]?.revision === entry.revision ? null : (
              <Checkbox
                size="xs"
                aria-label={t("history.choose", { revision: entry.revision })}
                checked={chosen.includes(entry.revision)}
                onChange={() => toggle(entry.revision ?? "")}
              />
            )}
          </td>
          <td>
            {"seq" in entry ? (
              <Link
                to="/system/history"
                search={(old) => ({ ...old, record: String(entry.seq) })}
                className={style.link}
              >
                {entry.seq}
              </Link>
            ) : (
              <Link
                to="/system/history/$revision"
                params={{ revision: entry.revision }}
                search={true}
                className={style.link}
              >
                {entry.revision}
              </Link>
            )}
          </td>
          <td data-quiet data-nowrap>
            <Ago at={entry.at} />
          </td>
          <td>
            {isOwn(entry.actor) ? (
              <Chip tone="warning" icon={IconArrowBackUp} text={t("history.by_itself")} title={entry.actor} />
            ) : (
              entry.actor || t("history.nobody")
            )}
          </td>
          <td data-nowrap>
            {"seq" in entry ? (
              <>
                {verb(entry.verb)} <OutcomeChip record={entry} />
              </>
            ) : (
              <ActionChip action={entry.action} />
            )}
          </td>
          <td className={style.subject}>
            {"seq" in entry ? subject(entry) : `${word(entry.kind)} ${entry.name}`}
          </td>
          <td data-wide data-quiet>
            {"seq" in entry ? entry.from : entry.why}
          </td>
        </tr>
      ))}
    </Table>
  );
}

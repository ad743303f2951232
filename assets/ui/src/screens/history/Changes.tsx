/** The diffs of changed objects, and the buttons that revert them. */
import { Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { HistoryEntry } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Diff } from "../../parts/Diff";
import { useKindWords } from "../../parts/kindWords";
import { ActionChip } from "./ActionChip";
import { isOwn } from "./actor";
import style from "./History.module.css";
import { Revert } from "./Revert";

/** An import may have thousands. */
const MAX_DIFFS = 100;

interface ChangesProps {
  entries: HistoryEntry[];
  /** Called after a revert. Absent in a comparison, whose entries are of several revisions. */
  reverted?: () => void;
}

export function Changes({ entries, reverted }: ChangesProps) {
  const { t } = useTranslation();
  const { word, within } = useKindWords();
  const [first] = entries;
  return (
    <>
      {reverted && first && entries.every((it) => it.may_revert) ? (
        <Revert
          what={{ revision: first.revision }}
          label={t(isOwn(first.actor) ? "history.again" : "history.revert")}
          done={reverted}
          mt="md"
        />
      ) : null}
      {entries.slice(0, MAX_DIFFS).map(({ revision, kind, name, action, actor, at, diff, may_revert }) => (
        <div key={`${kind} ${name}`}>
          <div className={style.head}>
            <ActionChip action={action} />
            <span className={style.kind}>{word(kind)}</span>
            <b>{name}</b>
            {reverted === undefined ? (
              <span className={style.kind}>
                {actor} <Ago at={at} />
              </span>
            ) : may_revert && entries.length > 1 ? (
              <Revert
                what={{ revision, object: { kind, name } }}
                label={t("history.revert_one")}
                done={reverted}
                size="compact-sm"
                ml="auto"
              />
            ) : null}
          </div>
          <Diff text={diff} label={t("review.diff", { object: within(kind, name) })} />
        </div>
      ))}
      {entries.length > MAX_DIFFS ? (
        <Text size="sm" c="dimmed" mt="md">
          {t("review.more", { count: entries.length - MAX_DIFFS })}
        </Text>
      ) : null}
    </>
  );
}

/** Each row of a pasted text with its result; invalid rows are corrected inline. */
import { TextInput } from "@mantine/core";
import { IconCircleCheck, IconCircleX } from "@tabler/icons-react";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { Chip } from "../../parts/Chip";
import { LabelChips } from "../../parts/Labels";
import { ListTable } from "../../parts/LongTable";
import type { Row } from "./many";
import style from "./Targets.module.css";

interface RowTableProps {
  rows: readonly Row[];
  /** Without it there is no text to correct. */
  correct: ((line: number, raw: string) => void) | undefined;
  /** Whether the text still has these lines; else a correction waits until it has been read. */
  current: boolean;
}

export function RowTable({ rows, correct, current }: RowTableProps) {
  const { t } = useTranslation();
  /**
   * The row being corrected, as typed. It keeps its position and its input after it becomes valid, and while it is
   * empty and so missing from the text.
   */
  const [held, setHeld] = useState<{ key: string; raw: string }>();
  // Invalid rows first.
  const sorted = useMemo(() => {
    const open = (row: Row) => Number(row.fault !== undefined || row.key === held?.key);
    return [...rows].sort((a, b) => open(b) - open(a));
  }, [rows, held]);
  return (
    <ListTable
      label={t("targets.many.rows", { count: rows.length })}
      items={sorted}
      height={46}
      keyOf={(row) => row.key}
      columns={[
        { key: "line", head: t("targets.many.column.line"), width: "70px", number: true },
        { key: "state", head: t("targets.column.state"), width: "150px" },
        { key: "addresses", head: t("targets.column.address"), width: "auto" },
        { key: "job", head: t("targets.column.job"), width: "120px", wide: true },
        { key: "project", head: t("dimension.project"), width: "140px", wide: true },
        { key: "labels", head: t("targets.column.labels"), width: "220px", wide: true },
      ]}
      row={(row) => (
        <>
          <td data-number data-quiet>
            {row.line}
          </td>
          <td>
            {row.fault === undefined ? (
              <Chip tone="ok" icon={IconCircleCheck} text={t("targets.many.ok")} />
            ) : (
              <Chip tone="critical" icon={IconCircleX} text={t("targets.many.wrong")} />
            )}
          </td>
          <td>
            {row.fault === undefined && row.key !== held?.key ? (
              <>
                {row.addresses[0]}
                {row.addresses.length > 1 ? (
                  <span className={style.name}>
                    {t("targets.many.addresses", { count: row.addresses.length, last: row.addresses.at(-1) })}
                  </span>
                ) : null}
              </>
            ) : correct && row.line > 0 ? (
              <TextInput
                size="xs"
                aria-label={t("targets.many.correct", { line: row.line })}
                value={row.key === held?.key ? held.raw : row.raw}
                readOnly={!current}
                onFocus={() => setHeld(row)}
                onBlur={() => {
                  if (held?.raw.trim() === "") correct(row.line, "");
                  setHeld(undefined);
                }}
                onChange={(event) => {
                  const raw = event.currentTarget.value;
                  setHeld({ key: row.key, raw });
                  if (raw.trim() !== "") correct(row.line, raw);
                }}
                error={row.fault}
              />
            ) : (
              row.fault
            )}
          </td>
          <td data-wide>{row.job}</td>
          <td data-wide>{row.project}</td>
          <td data-wide>
            <LabelChips labels={row.labels} most={2} />
          </td>
        </>
      )}
    />
  );
}

/** What the tables of a report have in common. */
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { csv } from "../../parts/csv";
import { download } from "../../parts/download";
import { duration } from "../../parts/number";
import style from "../home/Home.module.css";
import { percent } from "../projects/words";

export const NO_DATA = "–";

export function CsvButton({ file, lines }: { file: string; lines: () => (string | number)[][] }) {
  const { t } = useTranslation();
  const save = () => download(`${file}.csv`, csv(lines()), "text/csv;charset=utf-8");
  return (
    <Button variant="subtle" size="compact-sm" className={style.unprinted} onClick={save}>
      {t("projects.home.csv")}
    </Button>
  );
}

export function Share({ value }: { value: number | null | undefined }) {
  const { i18n } = useTranslation();
  return value == null ? NO_DATA : percent(value, i18n.language);
}

export function Span({ seconds }: { seconds: number }) {
  const { i18n } = useTranslation();
  return seconds === 0 ? NO_DATA : duration(seconds, i18n.language);
}

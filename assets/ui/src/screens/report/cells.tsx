/** What the tables of a report have in common. */
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { csv } from "../../parts/csv";
import { download } from "../../parts/download";
import { duration } from "../../parts/number";
import style from "../home/Home.module.css";
import { percent } from "../projects/words";

export const NO_DATA = "–";

/** What the CSV files of one report share. */
export interface ReportFile {
  name: string;
  /** RFC 3339; none without data. */
  dataFrom: string | null | undefined;
}

interface CsvButtonProps {
  file: ReportFile;
  suffix?: string;
  lines: () => (string | number)[][];
}

export function CsvButton({ file, suffix = "", lines }: CsvButtonProps) {
  const { t } = useTranslation();
  const dataFrom = file.dataFrom ?? t("report.no_data");
  const text = () => csv(lines().map((line, at) => [...line, at === 0 ? t("report.data_from") : dataFrom]));
  const save = () => download(`${file.name}${suffix}.csv`, text(), "text/csv;charset=utf-8");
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

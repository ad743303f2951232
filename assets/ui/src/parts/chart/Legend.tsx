/** The lines by name and last value; a press hides one or brings it back. */
import { UnstyledButton } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import style from "./Chart.module.css";
import { extent, type Line } from "./lines";
import { inUnit, type Unit } from "./unit";

interface LegendProps {
  lines: readonly Line[];
  colours: readonly string[];
  unit: Unit;
  hidden: ReadonlySet<string>;
  toggle: (name: string) => void;
}

const FEW = 8;

export function Legend({ lines, colours, unit, hidden, toggle }: LegendProps) {
  const { t } = useTranslation();
  const [all, setAll] = useState(false);
  const shown = all ? lines : lines.slice(0, FEW);
  return (
    <fieldset className={style.legend} aria-label={t("graphs.legend")}>
      {shown.map((line, at) => (
        <UnstyledButton
          key={line.name}
          className={style.entry}
          aria-pressed={!hidden.has(line.name)}
          title={line.name}
          onClick={() => toggle(line.name)}
        >
          <i style={{ background: colours[at] }} />
          <span className={style.name}>{line.name}</span>
          <b>{inUnit(extent(line)?.last, line.unit ?? unit)}</b>
        </UnstyledButton>
      ))}
      {all || lines.length <= FEW ? null : (
        <UnstyledButton className={style.entry} onClick={() => setAll(true)}>
          {t("graphs.more_lines", { count: lines.length - FEW })}
        </UnstyledButton>
      )}
    </fieldset>
  );
}

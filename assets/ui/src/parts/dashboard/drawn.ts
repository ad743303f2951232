/** A panel's data, ready to draw: columns with their names and formatting. */
import { type Config, type Configs, configOf, extremesOf, renamed } from "./config";
import { type Field, type Frame, titleOf } from "./frames";
import { type Chosens, inOptions, inText } from "./interpolate";
import type { Panel } from "./panel";
import { transformed } from "./transform/transformed";

export interface Column {
  title: string;
  field: Field;
  config: Config;
}

/** Columns of one length. */
export type Sheet = readonly Column[];

export interface Drawn {
  sheets: readonly Sheet[];
}

export function drawnOf(
  panel: Pick<Panel, "defaults" | "overrides" | "transformations">,
  frames: readonly Frame[],
  chosens: Chosens,
  language: string,
): Drawn {
  const left = transformed(frames, inOptions(panel.transformations, chosens));
  const configs: Configs = {
    defaults: panel.defaults,
    overrides: panel.overrides,
    language,
    extremes: extremesOf(left.flatMap(({ fields }) => fields)),
  };
  const sheets = left.map((frame) =>
    frame.fields.map((original): Column => {
      // Overrides match the name that a field has before any of them renames it.
      const config = configOf(original, frame, configs);
      const field = renamed(original, frame, configs);
      const values =
        config.isGapZero && field.type === "number" ? field.values.map((value) => value ?? 0) : field.values;
      return { title: inText(titleOf(field), chosens), field: { ...field, values }, config };
    }),
  );
  return { sheets };
}

export const numbers = (sheet: Sheet) => sheet.filter(({ field }) => field.type === "number");
export const timesOf = (sheet: Sheet) => sheet.find(({ field }) => field.type === "time")?.field.values;

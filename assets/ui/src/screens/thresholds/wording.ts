/** A check in plain words: "Disk more than 90% full", where its rule says `free < 10`. */
import type { MonitorCheck } from "../../api/thresholds";
import type { Preview } from "../../api/types";
import { humanNumber } from "../../parts/number";

type Check = Pick<MonitorCheck, "alert" | "op" | "wording">;

const BLANK = "{}";
/** 100 - 0.9 * 100 is not exactly 10. */
const tidy = (value: number) => Number(value.toFixed(6));

export const toShown = ({ wording }: Check, number: number) =>
  wording ? tidy(wording.offset + wording.scale * number) : number;

export const toRule = ({ wording }: Check, shown: number) =>
  wording ? tidy((shown - wording.offset) / wording.scale) : shown;

/** Whether its number means something to people, and can be changed. */
export const hasNumber = ({ op, wording }: Check) => Boolean(op) && (wording?.text.includes(BLANK) ?? true);

export const isPercent = ({ wording }: Check) => wording?.suffix === "%";

/** With `number` in the rule's terms, or else with an ellipsis. */
export function sentenceOf(check: Check, number?: number | null): string {
  const { alert, op, wording } = check;
  const shown = number == null ? "…" : String(toShown(check, number));
  if (wording) return wording.text.replace(BLANK, shown + wording.suffix);
  return op ? `${alert} ${op} ${shown}` : alert;
}

/** A measured value with its unit. */
export function valueText(check: Check, value: number): string {
  const shown = toShown(check, value);
  return (
    humanNumber(Math.abs(shown) >= 10 ? Math.round(shown) : Number(shown.toPrecision(2))) +
    (check.wording?.suffix ?? "")
  );
}

/** The preview of a check in percent, as shares in the direction of its sentence. */
export function asShares(check: Check, preview: Preview): Preview {
  const share = (value: number) => toShown(check, value) / 100;
  const isInverted = (check.wording?.scale ?? 1) < 0;
  const flip = (op: string) => (isInverted ? op.replace(/[<>]/, (sign) => (sign === "<" ? ">" : "<")) : op);
  const { series, threshold } = preview;
  return {
    ...preview,
    series: series.map((it) => ({
      ...it,
      values: it.values.map(([at, value]) => [at, value === null ? null : share(value)]),
    })),
    ...(threshold
      ? { threshold: { ...threshold, op: flip(threshold.op), value: share(threshold.value) } }
      : {}),
  };
}

/** States over time: runs of the same value, one row per series. */
import { type Config, told } from "./config";
import { type Drawn, timesOf } from "./drawn";
import type { Value } from "./frames";

export interface Run {
  /** Seconds since the epoch. */
  from: number;
  to: number;
  value: Value;
  text: string;
  colour: string | undefined;
}

export interface Track {
  name: string;
  runs: readonly Run[];
}

/** More rows cannot be told apart. */
const MOST = 100;

/** `merge` joins equal neighbours into one run. Gaps have no run. */
export function tracksOf({ sheets }: Drawn, merge: boolean): Track[] {
  const tracks = sheets.flatMap((sheet) => {
    const times = timesOf(sheet)?.map((time) => Number(time) / 1000) ?? [];
    return sheet
      .filter(({ field }) => field.type !== "time")
      .map(({ title, field, config }) => ({ name: title, runs: runsOf(times, field.values, config, merge) }));
  });
  return tracks.slice(0, MOST);
}

function runsOf(times: readonly number[], values: readonly Value[], config: Config, merge: boolean): Run[] {
  const step = (times[1] ?? 0) - (times[0] ?? 0);
  const runs: { from: number; to: number; value: Value; text: string; colour: string | undefined }[] = [];
  for (const [at, value] of values.entries()) {
    const from = times[at] ?? 0;
    if (value === null) continue;
    const shown = told(value, config);
    const last = runs.at(-1);
    // Values with the same text and colour count as equal.
    if (merge && last?.to === from && last.text === shown.text && last.colour === shown.colour)
      last.to = from + step;
    else runs.push({ from, to: from + step, value, ...shown });
  }
  return runs;
}

export interface Meaning {
  text: string;
  colour: string | undefined;
}

/** The legend: each colour's meaning, once. */
export function meaningsOf(tracks: readonly Track[]): Meaning[] {
  const known = new Map<string, Meaning>();
  for (const { text, colour } of tracks.flatMap(({ runs }) => runs)) known.set(text, { text, colour });
  return [...known.values()].slice(0, 12);
}

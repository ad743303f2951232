/** The context shared by all panels of a dashboard. */

import { createContext, useContext } from "react";
import type { TimeSearch } from "../../app/timeRange";
import type { InstanceNames } from "../../parts/chart/names";
import type { Scheme } from "../../parts/dashboard/colour";
import type { Plugins } from "../../parts/dashboard/source";

export interface Board {
  time: TimeSearch;
  /** The region that a data source stands for, else the chosen one. */
  regionOf: (source: string | undefined) => string | undefined;
  /** The scrape interval in seconds; `undefined` until it is known. */
  scrape: number | undefined;
  /** Matchers that are put into every query. */
  filters: readonly string[];
  plugins: Plugins;
  /** Variables without a value yet. */
  waiting: ReadonlySet<string>;
  zoom: (from: number, to: number) => void;
  /** Draws off-screen panels too, for printing. */
  isWhole: boolean;
  /** Wall mode: no panel controls. */
  isWall: boolean;
  scheme: Scheme;
  /** What legends show in place of addresses. */
  names: InstanceNames;
}

export const BoardContext = createContext<Board | null>(null);

export function useBoard(): Board {
  const board = useContext(BoardContext);
  if (board === null) throw new Error("a panel outside of a dashboard");
  return board;
}

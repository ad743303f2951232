/** How often `RequestsFail` would have fired for a monitor that lacks it. */
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { preview } from "../../api/rules";
import type { PreviewRange } from "../../api/types";
import { Preview } from "../rules/Preview";

/** As in the pack `requests`. */
const RULE = { threshold: 0.05, for: "2m", keep_firing_for: "5m" };

export default function RequestsBacktest({ project, share }: { project: string; share: string }) {
  const [range, setRange] = useState<PreviewRange>("7d");
  const { threshold, ...waits } = RULE;
  const expr = `${share} > ${threshold}`;
  const query = useQuery(preview({ project, expr, range, ...waits }));
  return <Preview query={query} range={range} setRange={setRange} expr={expr} unit="ratio" alerting />;
}

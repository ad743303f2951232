/** The first graphs of an application. The server knows its library, and so writes the queries. */
import type { RequestGraphs } from "../../api/monitors";
import type { Unit } from "../chart/unit";
import type { CurveName, Offer, OfferName } from "./offer";

/** Four samples of what is recorded. */
const MIN_WINDOW = 120;

export function requestOffers(graphs: RequestGraphs): Offer[] {
  const offer = (known: OfferName, unit: Unit, queries: [CurveName, string | null | undefined][]): Offer => ({
    title: { known },
    unit,
    needs: [],
    curves: ({ window }) =>
      queries.flatMap(([name, query]) =>
        query
          ? [{ name, expr: query.replaceAll("$__rate_interval", `${Math.max(window, MIN_WINDOW)}s`) }]
          : [],
      ),
  });
  const times = offer("answer_time", "seconds", [
    ["mean", graphs.mean_seconds],
    ["p50", graphs.p50_seconds],
    ["p95", graphs.p95_seconds],
  ]);
  return [
    offer("requests", "per_second", [["requests", graphs.per_second]]),
    offer("failures", "ratio", [["failed", graphs.failed_ratio]]),
    ...(graphs.mean_seconds ? [times] : []),
  ];
}

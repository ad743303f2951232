/** Chooses what to draw of an address, from the names of the metrics that it has. */
import type { RequestGraphs } from "../../api/monitors";
import { mostTelling, offerOfMetric } from "./anyMetric";
import { machines } from "./machines";
import type { Offer } from "./offer";
import { process, programs, runtimes } from "./programs";
import { requestOffers } from "./requestOffers";

/** With fewer, guesses fill up. */
const ENOUGH = 3;
const MOST = 6;

export interface Offers {
  offers: readonly Offer[];
  /** The state of the machine itself is among them. */
  machine: boolean;
}

export function offersOf(names: readonly string[], requests?: RequestGraphs | null): Offers {
  const known = new Set(names);
  const has = (offer: Offer) => offer.needs.some((name) => known.has(name));
  const machine = machines.filter(has);
  if (machine.length > 0) return { offers: machine, machine: true };
  const described = [...(requests ? requestOffers(requests) : []), ...programs.filter(has)];
  const own = process.filter(has);
  if (requests) return { offers: [...described, ...own, ...runtimes.filter(has)], machine: false };
  // The other metrics of a probe or a job are details of how it is checked.
  if (described.length >= ENOUGH || known.has("probe_success") || known.has("watchkeep_job_late"))
    return { offers: [...described, ...own].slice(0, MOST), machine: false };
  const guessed = mostTelling(names, MOST - described.length - Math.min(own.length, 2))
    .map((name) => offerOfMetric(name, names))
    .filter((offer) => !described.some(({ needs }) => needs.some((name) => offer.needs.includes(name))));
  return { offers: [...described, ...guessed, ...own].slice(0, MOST), machine: false };
}

/** Who was notified of the firing alerts, according to the receipts. */
import type { RouteExplanation } from "../../api/notifications";
import type { Alert, Receipt, Receipts } from "../../api/types";

export interface Notified {
  /** `unread`: there are more notifications than were looked at. */
  what: "told" | "failed" | "waiting" | "nobody" | "unread";
  /** Names of people, or of receivers without declared people. */
  people: string[];
  /** Kinds of channels. */
  ways: string[];
}

type NamesOf = (receivers: string[]) => string;

/** The best outcome among the alerts' receipts. `routed` provides the people behind receivers. */
export function notifiedOf(
  firing: readonly Alert[],
  page: Receipts,
  routed: RouteExplanation | undefined,
  namesOf: NamesOf = String,
): Notified {
  const starts = new Map(firing.map((alert) => [alert.fingerprint, Date.parse(alert.starts_at)]));
  const own = page.items.filter(
    (receipt) =>
      receipt.about !== "resolved" &&
      !receipt.test &&
      receipt.alerts.some(({ fingerprint }) => {
        const start = starts.get(fingerprint);
        return start !== undefined && !(Date.parse(receipt.at) < start);
      }),
  );
  const found = (...states: Receipt["state"][]) => own.filter(({ state }) => states.includes(state));
  const of = (what: Notified["what"], receipts: Receipt[]): Notified => ({
    what,
    people: peopleOf(receipts, routed, namesOf),
    ways: [...new Set(receipts.map(({ type }) => type))],
  });
  const delivered = found("delivered", "accepted", "merged");
  if (delivered.length > 0) return of("told", delivered);
  const failed = found("failed");
  if (failed.length > 0) return of("failed", failed);
  const waiting = found("pending");
  if (waiting.length > 0) return of("waiting", waiting);
  return { what: page.next ? "unread" : "nobody", people: [], ways: [] };
}

function peopleOf(receipts: readonly Receipt[], routed: RouteExplanation | undefined, namesOf: NamesOf) {
  const names = receipts.flatMap(({ receiver, person }) => {
    if (person) return [namesOf([`contact/${person.contact}`])];
    const route = routed?.told.find((one) => one.receiver === receiver);
    const people = route?.people.map(({ name, title }) => title || name) ?? [];
    return people.length > 0 ? people : [route?.receiver_title || namesOf([receiver])];
  });
  return [...new Set(names)];
}

/** Who looks after an alert: taking it, giving it to somebody, saying something, giving it back. */
import { call } from "./http";

/** Who has an alert. */
export interface Acknowledged {
  /** An account, or `contact/…`, `channel/…`, `token/…`. */
  by: string;
  /** For people. */
  name: string;
  since: string;
}

/** What people do, as the timeline of an alert names it. */
export type AlertAction = "acknowledged" | "assigned" | "commented" | "released";

interface Holder {
  acknowledged?: Acknowledged | null;
}

const act = (fingerprint: string, what: string, body: object) =>
  call<Holder>("POST", `/api/v1/alerts/${encodeURIComponent(fingerprint)}/${what}`, { body });

/** Refused where somebody else has it, unless it is taken over. */
export const acknowledge = (fingerprint: string, takeOver = false) =>
  act(fingerprint, "acknowledge", { take_over: takeOver });

/** To a contact or an account, by name. */
export const assign = (fingerprint: string, to: string) => act(fingerprint, "assign", { to });

export const comment = (fingerprint: string, text: string) => act(fingerprint, "comment", { text });

export const release = (fingerprint: string) => act(fingerprint, "release", {});

/** A step of a policy's line: who is told so long after whoever was told before. */
export interface PolicyStep {
  after: string;
  receiver: string;
  /** In place of a receiver. */
  rotation?: string | null;
}

/** The same, with who is behind it. */
export interface NotifiedStep {
  after: string;
  /** `rotation/NAME` for whoever is on call. */
  receiver: string;
  receiver_title: string;
  people: { name: string; title: string }[];
}

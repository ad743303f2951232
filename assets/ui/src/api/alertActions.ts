/** Actions on an alert: acknowledge, assign, comment, release. */
import { call } from "./http";

/** Who has acknowledged an alert. */
export interface Acknowledged {
  /** An account, or `contact/…`, `channel/…`, `token/…`. */
  by: string;
  /** Display name. */
  name: string;
  since: string;
}

/** The actions, as named in the timeline of an alert. */
export type AlertAction = "acknowledged" | "assigned" | "commented" | "released";

interface Holder {
  acknowledged?: Acknowledged | null;
}

const act = (fingerprint: string, what: string, body: object) =>
  call<Holder>("POST", `/api/v1/alerts/${encodeURIComponent(fingerprint)}/${what}`, { body });

/** Fails if someone else has acknowledged it, unless `takeOver` is set. */
export const acknowledge = (fingerprint: string, takeOver = false) =>
  act(fingerprint, "acknowledge", { take_over: takeOver });

/** To a contact or an account, by name. */
export const assign = (fingerprint: string, to: string) => act(fingerprint, "assign", { to });

export const comment = (fingerprint: string, text: string) => act(fingerprint, "comment", { text });

export const release = (fingerprint: string) => act(fingerprint, "release", {});

/** An escalation step of a policy's line: a recipient, and the delay after the previous step. */
export interface PolicyStep {
  after: string;
  receiver: string;
  /** In place of a receiver. */
  rotation?: string | null;
}

/** An escalation step with the people that it reaches. */
export interface NotifiedStep {
  after: string;
  /** `rotation/NAME` for whoever is on call. */
  receiver: string;
  receiver_title: string;
  people: { name: string; title: string }[];
}

/** Actions on an alert: acknowledge, assign, comment, release. */

import { call } from "./http";
import type { Schemas } from "./types";

/** The actions, as named in the timeline of an alert. */
export type AlertAction = "acknowledged" | "assigned" | "commented" | "released";

/** Fails if someone else has acknowledged it, unless `takeOver` is set. */
export const acknowledge = (fingerprint: string, takeOver = false) =>
  call("POST", "/api/v1/alerts/{fingerprint}/acknowledge", {
    path: { fingerprint },
    body: { take_over: takeOver },
  });

/** To a contact or an account, by name. */
export const assign = (fingerprint: string, to: string) =>
  call("POST", "/api/v1/alerts/{fingerprint}/assign", { path: { fingerprint }, body: { to } });

export const comment = (fingerprint: string, text: string) =>
  call("POST", "/api/v1/alerts/{fingerprint}/comment", { path: { fingerprint }, body: { text } });

export const release = (fingerprint: string) =>
  call("POST", "/api/v1/alerts/{fingerprint}/release", { path: { fingerprint }, body: {} });

/** An escalation step of a policy's line: a recipient, and the delay after the previous step. */
export type PolicyStep = Schemas["PolicyStep"];

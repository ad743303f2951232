/** Describes delivery receipts. */
import i18next, { type TFunction } from "i18next";
import type { Receipt } from "../api/types";
import type core from "../locales/en/core.json";

type Cause = keyof (typeof core)["answer"];

/** The result of a delivery attempt. */
export interface Answered {
  /** The full answer, as the server words it. */
  answer: string;
  /** The cause, if the message was rejected. */
  cause?: string;
  /** The remote service's own text. */
  said?: string;
}

/** It reached somebody, alone or in another message. */
export const isTold = ({ state }: Receipt) =>
  state === "delivered" || state === "accepted" || state === "merged";

/** It waits for the end of somebody's quiet hours. */
export const isWaiting = ({ state, person, n_attempts }: Receipt) =>
  state === "pending" && n_attempts === 0 && Boolean(person?.quiet_until);

/** When it ended, or when it was last tried. */
export const sentAt = (receipt: Receipt) => receipt.ended ?? receipt.attempts.at(-1)?.at ?? receipt.at;

/**
 * The recipient: a receiver by its name, `rotation/night` as whoever was on call there, `contact/li` as that person,
 * `role/admin` as the admins.
 */
export function receiverWords(t: TFunction, receiver: string): string {
  // Confined accounts cannot look up its title, and a removed choice has none.
  if (receiver === "who.settings.default") return t("receipt.default");
  if (/^(who|then)\./.test(receiver)) return t("receipt.chosen");
  const [kind, name] = receiver.split("/");
  if (name === undefined) return receiver;
  if (kind === "role") return t("receipt.admins");
  return kind === "rotation" ? `${t("nav.on_call")} · ${name}` : name;
}

/** The remote service's last answer, or why there is none. */
export function answerOf({ reason, attempts }: Receipt): Answered {
  const last = attempts.at(-1) ?? { answer: "" };
  return reason === "" || reason === last.answer ? last : { answer: reason };
}

/** The cause in the user's language; empty if there is no translation. */
export function meaningOf(t: TFunction, { cause = "" }: Answered): string {
  // A newer server may know others.
  const isKnown = cause !== "" && i18next.exists(`answer.${cause}`);
  return isKnown ? t(`answer.${cause as Cause}`) : "";
}

/** The cause and the remote service's text, in one line. */
export function answerWords(t: TFunction, answered: Answered): string {
  const [meaning, replyText] = [meaningOf(t, answered), answered.said ?? ""];
  if (meaning === "") return answered.answer;
  return replyText === "" ? meaning : t("sent.words", { meaning, said: replyText });
}

/** From queued to ended, in milliseconds. */
export function latencyOf(receipt: Receipt): number | undefined {
  return receipt.ended ? Date.parse(receipt.ended) - Date.parse(receipt.at) : undefined;
}

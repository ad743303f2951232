import type { TFunction } from "i18next";
import type { Schemas } from "../api/types";

/** A link in a channel's message does not tell who pressed it, only the channel. */
export const handlerWords = (t: TFunction, { by, name }: Schemas["Acknowledged"]) =>
  t(by.startsWith("channel/") ? "alerts.care.via" : "alerts.care.theirs", { name });

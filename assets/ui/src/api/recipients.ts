/** Who gets the alerts of a subject: `project/shop`, `target/web`, `rule-group/GROUP/ALERT`, or the default. */

import { queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Of, Schemas } from "./types";

export const DEFAULT = "settings/default";

/** Each recipient is `KIND/NAME`. */
export type Choice = {
  first: string[];
  minutes: number;
  next: string[];
};

/** An item of a batch, which the server turns into receivers and a policy. */
export type Chosen = {
  subject: string;
  recipients: Partial<Choice>;
};

export type RecipientChoice = Of<"RecipientChoice", { choice: Choice | null }>;
export type RecipientRoute = Schemas["RecipientRoute"];

export const recipientChoices = () =>
  queryOptions({
    queryKey: ["receivers", "choices"],
    queryFn: ({ signal }): Promise<Of<"RecipientChoices", { items: RecipientChoice[] }>> =>
      get("/api/v1/recipients", { signal }),
  });

export const recipientChoice = (subject: string, project = "") =>
  queryOptions({
    queryKey: ["receivers", "choice", subject, project],
    queryFn: ({ signal }): Promise<RecipientChoice> =>
      get("/api/v1/recipients/choice", { params: { subject, project }, signal }),
  });

export const recipientOptions = () =>
  queryOptions({
    queryKey: ["receivers", "options"],
    queryFn: ({ signal }) => get("/api/v1/recipients/options", { signal }),
  });

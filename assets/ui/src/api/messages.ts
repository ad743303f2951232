/** Previews of notification messages. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { call } from "./http";
import type { Alert, TemplateDraft } from "./types";

/** Renders a receiver's template for an alert, or for a sample alert if none is given. */
export const templatePreview = (template: string, alert: Alert | undefined) => {
  const body: TemplateDraft = alert === undefined ? { template } : { template, alert: sampleOf(alert) };
  return queryOptions({
    queryKey: ["template-preview", body],
    queryFn: ({ signal }) => call("POST", "/api/v1/messages/preview", { body, signal }),
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 60_000,
    placeholderData: keepPreviousData,
  });
};

const sampleOf = ({ labels, annotations, state, starts_at }: Alert) => ({
  labels,
  annotations,
  // A single alert may be resolved.
  resolved: (state as string) === "resolved",
  since: starts_at,
});

/** What a new cluster still needs. Administrators only. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";

export interface FirstSteps {
  /** Steps remain, and the list has not been closed. */
  open: boolean;
  named: boolean;
  monitored: boolean;
  /** A receiver that is notified of alerts. */
  receiver?: string | null;
  /** A message has arrived. */
  arrived: boolean;
  /** There is a second administrator, or a backup. */
  spare: boolean;
  /** Alerts go to the site's own Alertmanager. */
  elsewhere?: boolean;
}

const LOOK_MS = 10_000;

export const firstSteps = () =>
  queryOptions({
    queryKey: ["members", "first-steps"],
    queryFn: ({ signal }) => get<FirstSteps>("/api/v1/first-steps", {}, signal),
    // Changes made elsewhere can complete steps.
    refetchInterval: ({ state }) => (state.data?.open ? LOOK_MS : false),
    retry: false,
  });

/** Records a step that no object shows, and returns the new state. */
export function takeFirstStep(step: { arrived?: boolean; closed?: boolean }): Promise<FirstSteps> {
  return call<FirstSteps>("POST", "/api/v1/first-steps", { body: step });
}

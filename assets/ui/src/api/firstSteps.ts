/** What a new cluster still needs. Administrators only. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";

export interface FirstSteps {
  /** Something is left, and nobody has closed the list. */
  open: boolean;
  named: boolean;
  monitored: boolean;
  /** Somebody who is notified of alerts. */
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
    // What is declared elsewhere crosses them off.
    refetchInterval: ({ state }) => (state.data?.open ? LOOK_MS : false),
    retry: false,
  });

/** Says what no object does; gives what is left. */
export function takeFirstStep(step: { arrived?: boolean; closed?: boolean }): Promise<FirstSteps> {
  return call<FirstSteps>("POST", "/api/v1/first-steps", { body: step });
}

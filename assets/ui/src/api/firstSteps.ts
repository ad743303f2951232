/** What a new cluster still needs. Administrators only. */

import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Schemas } from "./types";

export type FirstSteps = Schemas["FirstSteps"];

const LOOK_MS = 10_000;

export const firstSteps = () =>
  queryOptions({
    queryKey: ["members", "first-steps"],
    queryFn: ({ signal }) => get("/api/v1/first-steps", { signal }),
    // Changes made elsewhere can complete steps.
    refetchInterval: ({ state }) => (state.data?.open ? LOOK_MS : false),
    retry: false,
  });

/** Records a step that no object shows, and returns the new state. */
export function takeFirstStep(step: { arrived?: boolean; closed?: boolean }): Promise<FirstSteps> {
  return call("POST", "/api/v1/first-steps", { body: step });
}

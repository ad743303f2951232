/** On-call rotations, swaps and quiet hours. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Defaulted, Schemas } from "./types";

/** From one handover to the next. */
export type OnCallDay = Schemas["OnCallDay"];

export type OnCallRotation = Schemas["OnCallRotation"];

export type OnCallList = Schemas["OnCallList"];

/** A range of days for one contact, both ends included. */
export type DaysOf = Schemas["OnCallDays"];

export type RotationSpec = Defaulted<Schemas["Rotation"], "every" | "handover" | "zone">;

export type RotationResource = Schemas["RotationResource"];

/** Every rotation, with `days` days from `first` on. */
export const onCall = (first: string, days: number) =>
  queryOptions({
    queryKey: ["rotations", "on-call", first, days],
    queryFn: ({ signal }) => get("/api/v1/on-call", { params: { first, days }, signal }),
    // Shifts end without an event.
    refetchInterval: 60_000,
    placeholderData: keepPreviousData,
  });

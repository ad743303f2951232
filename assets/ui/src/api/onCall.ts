/** On-call rotations, swaps and quiet hours. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import type { Weekday } from "../parts/weekdays";
import { get } from "./http";
import type { Labels } from "./types";

/** One uninterrupted shift. */
export interface OnCallTurn {
  /** Name of the contact; empty = nobody. */
  contact: string;
  title: string;
  /** None = not within a year. */
  until?: string | null;
}

/** From one handover to the next. */
export interface OnCallDay {
  /** `2026-01-05`, in the rotation's time zone. */
  date: string;
  from: string;
  until: string;
  contact: string;
  title: string;
  /** Display name of the person who would be on call without a swap. */
  instead_of?: string | null;
  /** From the handover on, one after the other. */
  shifts: OnCallTurn[];
}

export interface OnCallRotation {
  name: string;
  title: string;
  project: string;
  now: OnCallTurn;
  next?: OnCallTurn | null;
  /** The person on call has no working channel. */
  unreachable: boolean;
  /** Times in the next four weeks in which nobody is available. */
  gaps: { from: string; until: string }[];
  days: OnCallDay[];
}

export interface OnCallList {
  at: string;
  items: OnCallRotation[];
}

/** A range of days for one contact, both ends included. */
export interface DaysOf {
  contact: string;
  from: string;
  to?: string | null;
  from_time?: string | null;
  to_time?: string | null;
}

export interface RotationSpec {
  title?: string;
  project?: string | null;
  contacts: string[];
  every?: "day" | "week";
  length?: number | null;
  weekdays?: Weekday[];
  starts: string;
  handover?: string;
  zone?: string;
  swaps?: DaysOf[];
  away?: DaysOf[];
}

export interface RotationResource {
  kind: "rotation";
  name: string;
  labels: Labels;
  spec: RotationSpec;
  revision: string;
  created: string;
  updated: string;
  by: string;
}

export interface QuietHours {
  from: string;
  to: string;
  zone?: string;
  /** The highest severity that is held back. */
  up_to?: "info" | "warning" | "critical";
}

/** The person on call, for showing who would be notified. */
export interface OnCallNow {
  rotation: string;
  name: string;
  title: string;
  until?: string | null;
}

/** Every rotation, with `days` days from `first` on. */
export const onCall = (first: string, days: number) =>
  queryOptions({
    queryKey: ["rotations", "on-call", first, days],
    queryFn: ({ signal }) => get<OnCallList>("/api/v1/on-call", { first, days }, signal),
    // Shifts end without an event.
    refetchInterval: 60_000,
    placeholderData: keepPreviousData,
  });

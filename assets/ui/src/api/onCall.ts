/** Who is on call: people who take turns, their days, and when they are left in peace. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import type { Weekday } from "../parts/weekdays";
import { get } from "./http";
import type { Labels } from "./types";

/** Somebody on call without a break. */
export interface OnCallTurn {
  /** Name of the contact; empty = nobody. */
  contact: string;
  title: string;
  /** None = not within a year. */
  until?: string | null;
}

/** From one handover to the next. */
export interface OnCallDay {
  /** `2026-01-05`, as the rotation's clocks show it. */
  date: string;
  from: string;
  until: string;
  contact: string;
  title: string;
  /** Whose turn it would be, for people. */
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
  /** Whoever is on call has no channel that works. */
  unreachable: boolean;
  /** Times in the next four weeks in which nobody is available. */
  gaps: { from: string; until: string }[];
  days: OnCallDay[];
}

export interface OnCallList {
  at: string;
  items: OnCallRotation[];
}

/** Days of somebody, both included. */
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
  /** The worst severity that waits. */
  up_to?: "info" | "warning" | "critical";
}

/** Whoever is on call, where it is said who would be told. */
export interface OnCallNow {
  rotation: string;
  name: string;
  title: string;
  until?: string | null;
}

/** Every rotation, with so many days from the first one on. */
export const onCall = (first: string, days: number) =>
  queryOptions({
    queryKey: ["rotations", "on-call", first, days],
    queryFn: ({ signal }) => get<OnCallList>("/api/v1/on-call", { first, days }, signal),
    // Turns end without anybody's change.
    refetchInterval: 60_000,
    placeholderData: keepPreviousData,
  });

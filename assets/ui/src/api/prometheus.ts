/** Where queries go, and what their responses may lack. */
import { type Params, untypedCall } from "./http";
import type { Schemas } from "./types";

/** `region` is a region's name or `_all`; without one, this cluster is queried. */
export const queryPath = (path: string, region?: string) =>
  `/prometheus${region ? `/regions/${encodeURIComponent(region)}` : ""}/api/v1/${path}`;

/** A request for Prometheus' own API, whose responses our document does not describe. */
export const getPrometheus = <Result>(path: string, params: Params, signal?: AbortSignal) =>
  untypedCall<Result>("GET", path, { params, signal });

export interface RegionGaps {
  missing?: readonly string[];
  missing_regions?: readonly Schemas["MissingRegion"][];
  warnings?: readonly string[];
}

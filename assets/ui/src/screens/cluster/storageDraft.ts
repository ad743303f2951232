/** What the form of long-term storage holds, and the settings that it makes. */
import type { Objects } from "../../api/objects";
import { filled } from "../../parts/form/filled";
import { first, isBetween, isDuration } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";

type Declared = Objects["settings"]["spec"]["storage"];
export type Storage = NonNullable<Declared>;
export type Place = Storage["place"];

export const placeTypes = ["s3", "site", "directory", "none"] as const;

/** Use the bucket's own encryption setting. */
export const AS_BUCKET = "bucket";

export interface StorageDraft {
  /** `none`: as if it had never been declared. */
  type: (typeof placeTypes)[number];
  endpoint: string;
  bucket: string;
  prefix: string;
  region: string;
  access_key: string;
  secret_key: string;
  encryption: string;
  kms_key: string;
  ca: string;
  insecure: boolean;
  directory: string;
  size_gib: string;
  copies: number;
  raw: string;
  five_minutes: string;
  one_hour: string;
  local_retention: string;
}

/** A single node can keep one copy; everything else needs three. */
export function storageDraft(declared: Declared, nNodes = 3): StorageDraft {
  const place = declared?.place;
  const site = place?.type === "site" ? place : undefined;
  const s3 = place?.type === "s3" ? place : undefined;
  const { raw, five_minutes, one_hour } = declared?.retention ?? {};
  return {
    type: place?.type ?? "s3",
    endpoint: s3?.endpoint ?? "",
    bucket: s3?.bucket ?? "",
    prefix: s3?.prefix ?? "",
    region: s3?.region ?? "us-east-1",
    access_key: s3?.access_key ?? "",
    secret_key: s3?.secret_key ?? "",
    encryption: s3?.encryption ?? AS_BUCKET,
    kms_key: s3?.kms_key ?? "",
    ca: s3?.ca ?? "",
    insecure: s3?.insecure ?? false,
    directory: place?.type === "directory" ? place.directory : "",
    size_gib: site ? String(site.size_gib) : "",
    copies: site?.copies ?? (nNodes === 1 ? 1 : 3),
    raw: raw ?? "",
    five_minutes: five_minutes ?? "",
    one_hour: one_hour ?? "",
    local_retention: declared?.local_retention ?? "",
  };
}

export function placeOf(draft: StorageDraft): Place {
  if (draft.type === "directory") return { type: "directory", directory: draft.directory.trim() };
  if (draft.type === "site") {
    return { type: "site", size_gib: Number(draft.size_gib), copies: draft.copies };
  }
  const { endpoint, bucket, prefix, region, access_key, secret_key, ca, insecure } = draft;
  const encryption = draft.encryption === AS_BUCKET ? "" : draft.encryption;
  const kms_key = encryption === "sse-kms" ? draft.kms_key : "";
  const texts = { endpoint, bucket, prefix, region, access_key, secret_key, encryption, kms_key, ca };
  return { type: "s3", ...filled(texts), insecure } as unknown as Place;
}

/** Undefined = nothing is to be declared. */
export function storageOf(draft: StorageDraft): Storage | undefined {
  if (draft.type === "none") return undefined;
  const { raw, five_minutes, one_hour, local_retention } = draft;
  return {
    place: placeOf(draft),
    retention: filled({ raw, five_minutes, one_hour }),
    ...filled({ local_retention }),
  };
}

export function storageFaults(draft: StorageDraft): Faults<StorageDraft> {
  const needed = (type: StorageDraft["type"], text: string) =>
    first([draft.type !== type || text.trim() !== "", "required"]);
  const time = (text: string) => first([draft.type === "none" || isDuration(text.trim()), "duration"]);
  return {
    endpoint: needed("s3", draft.endpoint),
    bucket: needed("s3", draft.bucket),
    access_key: needed("s3", draft.access_key),
    secret_key: needed("s3", draft.secret_key),
    kms_key: draft.encryption === "sse-kms" ? needed("s3", draft.kms_key) : undefined,
    directory: needed("directory", draft.directory),
    size_gib: first([draft.type !== "site" || isBetween(draft.size_gib.trim(), 1, 1_000_000), "required"]),
    raw: time(draft.raw),
    five_minutes: time(draft.five_minutes),
    one_hour: time(draft.one_hour),
    local_retention: time(draft.local_retention),
  };
}

/** The settings that *General* edits, by their keys as in `watchkeep settings set`. */
import type texts from "../../locales/en/settings.json";

export type FieldType =
  | "text"
  | "lines"
  | "number"
  | "list"
  | "switch"
  | "language"
  | "method"
  | "zone"
  | "receiver"
  | "secret";

export interface Field {
  key: string;
  /** The key of its texts. */
  name: keyof typeof texts.label;
  type: FieldType;
  /** The default while it is empty. */
  fallback?: string;
}

const field = (key: string, name: Field["name"], type: FieldType = "text", fallback?: string): Field =>
  fallback === undefined ? { key, name, type } : { key, name, type, fallback };

export const groups: Record<keyof typeof texts.group, Field[]> = {
  site: [
    field("site", "site"),
    field("public_url", "public_url"),
    field("language", "language", "language"),
    field("time_zone", "time_zone", "zone", "UTC"),
    field("public_status_pages", "public_status_pages", "switch", "false"),
    field("developers_edit_targets", "developers_edit_targets", "switch", "false"),
  ],
  metrics: [
    field("prometheus.scrape_interval", "scrape_interval", "text", "15s"),
    field("prometheus.scrape_timeout", "scrape_timeout", "text", "10s"),
    field("prometheus.evaluation_interval", "evaluation_interval", "text", "15s"),
    field("prometheus.retention_time", "retention_time", "text", "15d"),
    field("prometheus.shard_overlap", "shard_overlap"),
    field("prometheus.max_target_series", "max_target_series", "number"),
    field("prometheus.max_series", "max_series", "number"),
    field("prometheus.max_rule_alerts", "max_rule_alerts", "number"),
    field("prometheus.max_query_samples", "max_query_samples", "number"),
    field("monitor", "monitor", "list"),
  ],
  notifications: [
    field("alertmanager.default_receiver", "default_receiver", "receiver"),
    field("alertmanager.group_by", "group_by", "list", "alertname, project"),
    field("alertmanager.group_wait", "group_wait", "text", "10s"),
    field("alertmanager.group_interval", "group_interval", "text", "1m"),
    field("alertmanager.repeat_interval", "repeat_interval", "text", "4h"),
    field("heartbeat.address_secret", "heartbeat", "secret"),
    field("heartbeat.method", "heartbeat_method", "method"),
  ],
  network: [
    field("virtual_ip.address", "virtual_ip"),
    field("virtual_ip.interface", "interface"),
    field("outgoing.proxy", "proxy"),
    field("outgoing.direct", "direct", "list"),
    field("outgoing.allow", "allow", "list"),
    field("outgoing.ca", "ca", "lines"),
    field("bundles.online", "online", "switch", "false"),
    field("bundles.download", "download", "list"),
  ],
  safety: [
    field("safety.undo", "undo", "switch"),
    field("safety.drop_percent", "drop_percent", "number", "20"),
    field("safety.drop_targets", "drop_targets", "number", "3"),
    field("safety.watch_seconds", "watch_seconds", "number", "60"),
    field("audit.days", "audit_days", "number", "400"),
    field("audit.records", "audit_records", "number", "200000"),
    field("bundles.trusted_keys", "trusted_keys", "list"),
  ],
};

type Tree = Record<string, unknown>;

/** As its input shows it. */
export function textOf(spec: object | undefined, { key }: Field): string {
  const value = key.split(".").reduce<unknown>((parent, part) => (parent as Tree | undefined)?.[part], spec);
  return Array.isArray(value) ? value.join(", ") : String(value ?? "");
}

/** Non-numeric input stays text, so that the server rejects it and names the key. */
function parse(text: string, type: FieldType): unknown {
  if (type === "list") return text.split(/[\s,，]+/).filter(Boolean);
  if (type === "switch") return text === "true";
  return type === "number" && /^\d+$/.test(text) ? Number(text) : text;
}

/** The spec with the edited fields. An empty one is removed, and so is a group that has nothing left. */
export function edited(spec: object | undefined, edits: Readonly<Record<string, string>>): Tree {
  const next = structuredClone(spec ?? {}) as Tree;
  for (const { key, type } of Object.values(groups).flat()) {
    const text = edits[key]?.trim();
    if (text === undefined) continue;
    const [first = "", second] = key.split(".");
    const parent = second === undefined ? next : { ...(next[first] as Tree | undefined) };
    if (text === "") delete parent[second ?? first];
    else parent[second ?? first] = parse(text, type);
    if (second === undefined) continue;
    if (Object.keys(parent).length === 0) delete next[first];
    else next[first] = parent;
  }
  // These two groups mean nothing without their addresses.
  if (edits["heartbeat.address_secret"] === "") delete next.heartbeat;
  if (edits["virtual_ip.address"]?.trim() === "") delete next.virtual_ip;
  return next;
}

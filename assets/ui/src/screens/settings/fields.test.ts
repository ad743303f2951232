import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { edited, groups } from "./fields";

it("only what was edited changes, in the type of its setting", () => {
  const spec = {
    site: "Lab",
    storage: { place: 1 },
    prometheus: { shards: 2, retention_time: "9d" },
    audit: { days: 5 },
  };
  const edits = {
    "prometheus.retention_time": "",
    "audit.days": "",
    "safety.drop_percent": " 30",
    monitor: "redis, nginx",
  };
  expect(edited(spec, edits)).toEqual({
    site: "Lab",
    storage: { place: 1 },
    prometheus: { shards: 2 },
    safety: { drop_percent: 30 },
    monitor: ["redis", "nginx"],
  });
  expect(spec.audit).toEqual({ days: 5 });
});

interface Schema {
  properties?: Record<string, Schema>;
  anyOf?: Schema[];
  $ref?: string;
  default?: unknown;
}

it("every setting has a field with the server's default, or a form elsewhere", () => {
  const { settings } = JSON.parse(readFileSync("../../assets/api/schemas.json", "utf8"));
  const resolve = (schema: Schema): Schema => {
    const name = (schema.anyOf?.[0] ?? schema).$ref?.split("/").at(-1);
    return name === undefined ? schema : settings.$defs[name];
  };
  const all = new Map<string, Schema>();
  for (const [name, schema] of Object.entries<Schema>(settings.properties.spec.properties)) {
    if (["storage", "backups", "daily_summary", "reports", "sign_in"].includes(name)) continue;
    const inner = Object.entries(resolve(schema).properties ?? {});
    if (inner.length === 0) all.set(name, schema);
    for (const [part, each] of inner) all.set(`${name}.${part}`, each);
  }
  all.delete("prometheus.shards");
  const fields = Object.values(groups).flat();
  expect(fields.map(({ key }) => key).sort()).toEqual([...all.keys()].sort());
  for (const { key, fallback } of fields.filter(
    (it) => it.fallback && it.type !== "zone" && it.type !== "switch",
  )) {
    expect(fallback, key).toBe([all.get(key)?.default].flat().join(", "));
  }
});

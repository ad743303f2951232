/** A draft's non-empty fields, with strings trimmed. */
export function filled<Value>(fields: Record<string, Value>): Record<string, Value> {
  const trimmed = Object.entries(fields).map(([name, value]) => [
    name,
    typeof value === "string" ? value.trim() : value,
  ]);
  return Object.fromEntries(trimmed.filter(([, value]) => value !== ""));
}

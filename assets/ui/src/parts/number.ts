/** Numbers as people read them: at most four significant digits, SI letters for large ones. */
const letters: [number, string][] = [
  [1e12, "T"],
  [1e9, "G"],
  [1e6, "M"],
  [1e4, "k"],
];

/** Formats a non-finite number, which takes no unit. */
export function withoutEnd(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  return value > 0 ? "∞" : "-∞";
}

export function humanNumber(value: number | null | undefined): string {
  if (value === null || value === undefined) return "–";
  if (!Number.isFinite(value)) return withoutEnd(value);
  const [size, letter] = letters.find(([size]) => Math.abs(value) >= size) ?? [1, ""];
  const base = letter === "k" ? 1e3 : size;
  return `${Number((value / base).toPrecision(4))}${letter}`;
}

/** Seconds as `1h 30m` or `1 小时 30 分钟`; the two largest units. */
export function duration(seconds: number, language = "en"): string {
  const [day, hour, minute, second] = language === "zh" ? [" 天", " 小时", " 分钟", " 秒"] : "dhms";
  const units = [
    [day, 86_400],
    [hour, 3_600],
    [minute, 60],
    [second, 1],
  ] as const;
  let rest = Math.round(seconds);
  const parts: string[] = [];
  for (const [unit, size] of units) {
    if (rest < size || parts.length === 2) continue;
    parts.push(`${Math.floor(rest / size)}${unit}`);
    rest %= size;
  }
  return parts.length === 0 ? `0${second}` : parts.join(" ");
}

/** Bytes of memory and disks: `1.5 GiB`. */
export function binaryBytes(bytes: number, digits = 2): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  const value = bytes / 1024 ** power;
  return `${power > 0 && value < 100 ? Number(value.toPrecision(digits)) : Math.round(value)} ${units[power]}`;
}

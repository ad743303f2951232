/** Formats numbers in about two hundred of Grafana's units. */
import { duration, humanNumber, withoutEnd } from "../number";
import { absolute, relative } from "../time";

export type Write = (value: number) => string;

/** A unit scaled by powers of 1000 or 1024, from a starting power. */
interface Scaled {
  base: 1000 | 1024;
  name: string;
  power: number;
}

const letters = ["", "k", "M", "G", "T", "P", "E"];

const scaled = new Map<string, Scaled>();
/** `1` is the plain unit, `2` thousands of it, and so on. */
function size(base: Scaled["base"], name: string, units: string) {
  for (const [power, unit] of units.split(" ").entries()) scaled.set(unit, { base, name, power });
}
size(1024, "B", "bytes kbytes mbytes gbytes tbytes pbytes");
size(1000, "B", "decbytes deckbytes decmbytes decgbytes dectbytes decpbytes");
size(1024, "bit", "bits");
size(1000, "bit", "decbits");
size(1024, "B/s", "binBps KiBs MiBs GiBs TiBs PiBs");
size(1000, "B/s", "Bps KBs MBs GBs TBs PBs");
size(1024, "bit/s", "binbps Kibits Mibits Gibits Tibits Pibits");
size(1000, "bit/s", "bps Kbits Mbits Gbits Tbits Pbits");
size(1000, "p/s", "pps");
size(1000, "Hz", "hertz Khertz Mhertz Ghertz");
size(1000, "Hz", "rothz");
size(1000, "W", "watt kwatt megwatt gwatt");
size(1000, "Wh", "watth kwatth");
size(1000, "V", "volt kvolt");
size(1000, "A", "amp kamp");
size(1000, "VA", "voltamp kvoltamp");
size(1000, "J", "joule");
size(1000, "H/s", "Hs KHs MHs GHs THs PHs EHs");

/** Units shown as a suffix; large numbers are abbreviated. */
const worded: Record<string, string> = {
  percent: "%",
  humidity: "%H",
  celsius: "°C",
  fahrenheit: "°F",
  kelvin: "K",
  dB: "dB",
  dBm: "dBm",
  ppm: "ppm",
  pixel: "px",
  degree: "°",
  rotrpm: "rpm",
  mamp: "mA",
  mvolt: "mV",
  lengthm: "m",
  lengthmm: "mm",
  lengthkm: "km",
  velocityms: "m/s",
  velocitykmh: "km/h",
  pressurehpa: "hPa",
  pressurebar: "bar",
  litre: "L",
  massg: "g",
  masskg: "kg",
  cps: "c/s",
  ops: "ops/s",
  reqps: "req/s",
  rps: "rd/s",
  wps: "wr/s",
  iops: "io/s",
  eps: "evt/s",
  mps: "msg/s",
  recps: "rec/s",
  rowsps: "rows/s",
  cpm: "c/min",
  opm: "ops/min",
  reqpm: "req/min",
  rpm: "rd/min",
  wpm: "wr/min",
  epm: "evt/min",
  mpm: "msg/min",
  recpm: "rec/min",
  rowspm: "rows/min",
};

/** Seconds per unit. */
const times: Record<string, number> = {
  ns: 1e-9,
  µs: 1e-6,
  ms: 1e-3,
  s: 1,
  m: 60,
  h: 3_600,
  d: 86_400,
  timeticks: 0.01,
};
/** Shown in two parts: `3d 4h`. */
const lengths: Record<string, number> = {
  dtdurationms: 1e-3,
  dtdurations: 1,
  dthms: 1,
  dtdhms: 1,
  clockms: 1e-3,
  clocks: 1,
};
const spans: [number, string][] = [
  [31_536_000, "y"],
  [86_400, "d"],
  [3_600, "h"],
  [60, "min"],
  [1, "s"],
  [1e-3, "ms"],
  [1e-6, "µs"],
  [1e-9, "ns"],
];
const currencies: Record<string, string> = {
  USD: "$",
  EUR: "€",
  GBP: "£",
  JPY: "¥",
  CNY: "¥",
  INR: "₹",
  KRW: "₩",
  BTC: "₿",
};

/** Without a number of decimals three digits are enough. */
function digits(value: number, decimals: number | undefined): string {
  if (decimals !== undefined) return value.toFixed(Math.min(Math.max(Math.round(decimals), 0), 12));
  const size = Math.abs(value);
  return String(size >= 100 ? Math.round(value) : Number(value.toPrecision(3)));
}

function inSizes(value: number, { base, name, power }: Scaled, decimals: number | undefined): string {
  const least = Math.floor(Math.log(Math.abs(value) || 1) / Math.log(base) + 1e-9);
  const steps = Math.min(Math.max(least, 0), letters.length - 1 - power);
  const letter = letters[power + steps] ?? "";
  const size = base === 1024 && letter !== "" ? `${letter.toUpperCase()}i` : letter;
  return `${digits(value / base ** steps, decimals)} ${size}${name}`;
}

function inTime(seconds: number, decimals: number | undefined): string {
  const size = Math.abs(seconds);
  if (size === 0) return "0 s";
  const [length, name] = spans.find(([length]) => size >= length * 0.9995) ?? [1e-9, "ns"];
  return `${digits(seconds / length, decimals)} ${name}`;
}

const short = (value: number, decimals: number | undefined) => {
  const steps = Math.min(
    Math.max(Math.floor(Math.log10(Math.abs(value) || 1) / 3 + 1e-9), 0),
    letters.length - 1,
  );
  const letter = letters[steps] ?? "";
  return `${digits(value / 1000 ** steps, decimals)}${letter === "k" ? "K" : letter}`;
};

/** All integer digits, and only the significant decimals. */
const plain = (value: number, decimals: number | undefined) =>
  decimals === undefined && Math.abs(value) >= 1000 ? String(Math.round(value)) : digits(value, decimals);

/** Custom units: `prefix:`, `suffix:` and the like. */
function own(unit: string, decimals: number | undefined): Write | undefined {
  const [, kind, name = ""] = /^(prefix|suffix|si|count|currency|time):(.*)$/.exec(unit) ?? [];
  switch (kind) {
    case "prefix":
    case "currency":
      return (value) => `${name}${plain(value, decimals)}`;
    case "suffix":
    case "count":
      return (value) => `${plain(value, decimals)}${name}`;
    case "si":
      return (value) => inSizes(value, { base: 1000, name, power: 0 }, decimals);
    default:
      return undefined;
  }
}

/** The formatter for a unit. An unknown unit is appended as it is. */
export function writer(unit: string | undefined, decimals: number | undefined, language: string): Write {
  const write = writerOf(unit, decimals, language);
  // Formatting a date outside the calendar would throw.
  const most = isTime(unit) ? 8.64e15 : Number.MAX_VALUE;
  return (value) => {
    if (!Number.isFinite(value)) return withoutEnd(value);
    return Math.abs(value) <= most ? write(value) : String(value);
  };
}

export const isTime = (unit: string | undefined) => /^(dateTime|time:)/.test(unit ?? "");

function writerOf(unit: string | undefined, decimals: number | undefined, language: string): Write {
  if (unit === undefined)
    return (value) => (decimals === undefined ? humanNumber(value) : digits(value, decimals));
  const sizes = scaled.get(unit);
  if (sizes) return (value) => inSizes(value, sizes, decimals);
  const word = Object.hasOwn(worded, unit) ? worded[unit] : undefined;
  if (word)
    return (value) =>
      `${Math.abs(value) < 10_000 ? digits(value, decimals) : short(value, decimals)} ${word}`;
  const second = Object.hasOwn(times, unit) ? times[unit] : undefined;
  if (second) return (value) => inTime(value * second, decimals);
  const length = Object.hasOwn(lengths, unit) ? lengths[unit] : undefined;
  if (length) return (value) => duration(value * length);
  if (unit.startsWith("currency")) {
    const name = unit.slice(8);
    return (value) => `${currencies[name] ?? `${name} `}${short(value, decimals)}`;
  }
  switch (unit) {
    case "none":
    case "string":
    case "locale":
      return (value) => plain(value, decimals);
    case "short":
    case "sishort":
      return (value) => short(value, decimals);
    case "percentunit":
      return (value) => `${digits(value * 100, decimals)} %`;
    case "hex":
    case "hex0x":
      return (value) => `${unit === "hex" ? "" : "0x"}${Math.round(value).toString(16).toUpperCase()}`;
    case "bool":
    case "bool_yes_no":
    case "bool_on_off":
      return (value) => (value === 0 ? "✗" : "✓");
    case "sci":
      return (value) => value.toExponential(decimals && Math.min(Math.max(Math.round(decimals), 0), 12));
    case "dateTimeFromNow":
      return (value) => relative(value, Date.now(), language);
  }
  if (isTime(unit)) return (value) => absolute(value, language);
  return own(unit, decimals) ?? ((value) => `${plain(value, decimals)} ${unit}`);
}

/** Tick steps, for units in which plain numbers would not be round. */
export function marksOf(unit: string | undefined): number[] | undefined {
  // Boolean units also get whole-number ticks.
  const isWhole = scaled.get(unit ?? "")?.base === 1024 || unit?.startsWith("bool");
  if (isWhole) return Array.from({ length: 54 }, (_, power) => 2 ** power);
  const second = Object.hasOwn(times, unit ?? "") ? times[unit ?? ""] : undefined;
  if (second === undefined) return undefined;
  const round = [1, 2, 5, 10, 20, 50, 100, 200, 500];
  const small = [1e-9, 1e-6, 1e-3].flatMap((size) => round.map((count) => count * size));
  const middle = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_200, 1_800, 3_600, 7_200, 14_400, 43_200];
  const large = [...round, 1000, 2000, 5000].map((count) => count * 86_400);
  return [...small, ...middle, ...large].map((seconds) => seconds / second);
}

/** The selectable units; others stay as they were imported. */
export const offeredUnits = [
  "none",
  "short",
  "percent",
  "percentunit",
  "bytes",
  "decbytes",
  "Bps",
  "binBps",
  "bps",
  "pps",
  "s",
  "ms",
  "dtdurations",
  "ops",
  "reqps",
  "iops",
  "hertz",
  "celsius",
  "watt",
  "dateTimeAsIso",
] as const;

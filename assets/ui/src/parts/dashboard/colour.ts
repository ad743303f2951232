/**
 * Dashboard colours, named or custom, always normalised to `#rrggbb` so that nothing else gets into a style. Text
 * colours are adjusted for contrast.
 */

export type Scheme = "light" | "dark";
type Rgb = readonly [number, number, number];

const hues: Record<string, string> = {
  red: "#d9363e",
  orange: "#e8700a",
  yellow: "#e0a800",
  green: "#37a050",
  blue: "#2a78c8",
  purple: "#8a55d0",
  gray: "#868e96",
  grey: "#868e96",
  white: "#ffffff",
  black: "#000000",
};
/** Towards white, or black below zero. */
const tints: Record<string, number> = {
  "super-light": 0.5,
  light: 0.25,
  "semi-dark": -0.15,
  dark: -0.3,
};
const surfaces: Record<Scheme, Rgb> = { light: [255, 255, 255], dark: [30, 33, 37] };
/** A little more than required: some panels sit directly on the darker page background. */
const READABLE = 5;

/** `undefined` if the colour is missing or invalid. */
export function colourOf(written: string | undefined): string | undefined {
  const rgb = written === undefined ? undefined : read(written.trim());
  return rgb && hex(rgb);
}

function read(written: string): Rgb | undefined {
  const [, tint = "", hue = ""] = /^(?:(super-light|light|semi-dark|dark)-)?([a-z]+)$/.exec(written) ?? [];
  const known = Object.hasOwn(hues, hue) ? hues[hue] : undefined;
  if (known !== undefined) {
    const share = tints[tint] ?? 0;
    return mixed(parsed(known), share < 0 ? [0, 0, 0] : [255, 255, 255], Math.abs(share));
  }
  if (/^#([0-9a-f]{3,4}|[0-9a-f]{6}|[0-9a-f]{8})$/i.test(written)) return parsed(written);
  const parts = /^rgba?\(\s*([\d.]+)[\s,]+([\d.]+)[\s,]+([\d.]+)(?:[\s,/]+([\d.]+)%?)?\s*\)$/.exec(written);
  if (!parts || parts[4] === "0") return undefined;
  return [parts[1], parts[2], parts[3]].map((part) => Math.min(255, Number(part))) as unknown as Rgb;
}

function parsed(written: string): Rgb {
  const digits = written.slice(1);
  const full = digits.length < 6 ? [...digits].map((digit) => digit + digit).join("") : digits;
  return [0, 2, 4].map((at) => Number.parseInt(full.slice(at, at + 2), 16)) as unknown as Rgb;
}

const hex = (rgb: Rgb) => `#${rgb.map((part) => Math.round(part).toString(16).padStart(2, "0")).join("")}`;

const mixed = (from: Rgb, to: Rgb, share: number): Rgb =>
  from.map((part, at) => part + ((to[at] ?? 0) - part) * share) as unknown as Rgb;

function brightness(rgb: Rgb): number {
  const [red = 0, green = 0, blue = 0] = rgb.map((part) => {
    const share = part / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** As WCAG has it, from 1 to 21. */
export function contrast(one: string, other: string): number {
  const [high = 0, low = 0] = [one, other].map((each) => brightness(parsed(each))).sort((a, b) => b - a);
  return (high + 0.05) / (low + 0.05);
}

/** A text colour of the same hue, darkened or lightened until it is readable. */
export function inked(colour: string, scheme: Scheme): string {
  const surface = hex(surfaces[scheme]);
  const end: Rgb = scheme === "light" ? [0, 0, 0] : [255, 255, 255];
  for (let share = 0; share < 1; share += 0.05) {
    const tried = hex(mixed(parsed(colour), end, share));
    if (contrast(tried, surface) >= READABLE) return tried;
  }
  return hex(end);
}

/** Black or white, whichever is readable on the colour. */
export function inkOn(colour: string): string {
  return contrast("#000000", colour) >= contrast("#ffffff", colour) ? "#000000" : "#ffffff";
}

const scales: Record<string, string[]> = {
  "continuous-GrYlRd": ["green", "yellow", "red"],
  "continuous-RdYlGr": ["red", "yellow", "green"],
  "continuous-BlYlRd": ["blue", "yellow", "red"],
  "continuous-YlRd": ["yellow", "red"],
  "continuous-BlPu": ["blue", "purple"],
  "continuous-YlBl": ["yellow", "blue"],
  "continuous-blues": ["super-light-blue", "dark-blue"],
  "continuous-reds": ["super-light-red", "dark-red"],
  "continuous-greens": ["super-light-green", "dark-green"],
  "continuous-purples": ["super-light-purple", "dark-purple"],
};

/** The colour at a position (0 to 1) on a scale; `undefined` if the mode is not a scale. */
export function onScale(mode: string, share: number): string | undefined {
  const stops = Object.hasOwn(scales, mode) ? (scales[mode] ?? []) : [];
  if (stops.length === 0) return undefined;
  const place = Math.min(Math.max(share, 0), 1) * (stops.length - 1);
  const at = Math.min(Math.floor(place), stops.length - 2);
  const [low, high] = [stops[at], stops[at + 1]].map((name) => read(name ?? ""));
  return low && high && hex(mixed(low, high, place - at));
}

/** The page's sections and panels, repeated for each value of their variable. */
import { type Chosen, type Chosens, inText } from "./interpolate";
import { type Fields, number, text } from "./json";
import { COLUMNS, type Place, placeOf, risen } from "./layout";
import { type Part, partsOf } from "./parts";

export interface Shown {
  /** Unique on the page. */
  key: string;
  raw: Fields;
  place: Place;
  chosens: Chosens;
}

export interface Section {
  key: string;
  /** With variables interpolated; `undefined` above the first row. */
  title: string | undefined;
  isFolded: boolean;
  panels: readonly Shown[];
}

/** Limits repeats so that the page still renders. */
const COPIES = 60;

export function sectionsOf(model: Fields, chosens: Chosens): Section[] {
  return partsOf(model).flatMap((part, at) => {
    const copies = part.row ? repeated(part.row, chosens) : [{ key: "", chosens }];
    return copies.map((copy) => sectionOf(part, `${at}${copy.key}`, copy.chosens));
  });
}

function sectionOf({ row, panels }: Part, key: string, chosens: Chosens): Section {
  return {
    key,
    title: row && inText(text(row.title) ?? "", chosens),
    isFolded: row?.collapsed === true,
    panels: spread(panels, key, chosens),
  };
}

/** One for each value of the variable that something is repeated for. */
function repeated(raw: Fields, chosens: Chosens): { key: string; chosens: Chosens }[] {
  const name = text(raw.repeat);
  const chosen = name === undefined ? undefined : chosens[name];
  if (name === undefined || chosen === undefined) return [{ key: "", chosens }];
  const known = chosen.values.map((value, at) => ({ value, text: chosen.texts[at] ?? value }));
  // "All" is selected, but its values are not known yet.
  if (chosen.pattern !== undefined && chosen.each === undefined) return [{ key: "", chosens }];
  return (chosen.each ?? known).slice(0, COPIES).map(({ value, text }) => {
    const one: Chosen = { values: [value], texts: [text], many: chosen.many };
    return { key: `-${value}`, chosens: { ...chosens, [name]: one } };
  });
}

/** Places copies beside or below each other and moves what follows down. */
function spread(panels: readonly Fields[], part: string, chosens: Chosens): Shown[] {
  const order = panels.map((raw) => ({ raw, place: placeOf(raw) }));
  order.sort((a, b) => a.place.y - b.place.y || a.place.x - b.place.x);
  const shown = order.flatMap(({ raw, place }) => {
    const copies = repeated(raw, chosens);
    const isAcross = raw.repeatDirection !== "v";
    const across = isAcross ? Math.min(copies.length, Math.max(number(raw.maxPerRow) ?? 4, 1)) : 1;
    const width = copies.length > 1 && isAcross ? Math.floor(COLUMNS / across) : place.w;
    return copies.map((copy, at) => ({
      key: `${part}/${number(raw.id) ?? `${place.x},${place.y}`}${copy.key}`,
      raw,
      place: { ...place, x: copies.length > 1 && isAcross ? (at % across) * width : place.x, w: width },
      chosens: copy.chosens,
    }));
  });
  const places = risen(shown.map(({ place }) => place));
  return shown.map((each, at) => ({ ...each, place: places[at] ?? each.place }));
}

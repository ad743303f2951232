/** Finds the labels that tell label sets apart. */
import type { Labels } from "../api/types";

/** Labels whose values differ, the machine first; where all sets are alike, none. */
export function distinguishingLabels(sets: readonly Labels[]): string[] {
  const [first = {}] = sets;
  const names = [...new Set(sets.flatMap((labels) => Object.keys(labels)))];
  const differ = names.filter((name) => sets.some((labels) => labels[name] !== first[name]));
  return differ.sort((a, b) => Number(b === "instance") - Number(a === "instance"));
}

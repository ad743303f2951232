import { expect, it } from "vitest";
import { calculated } from "./calc";
import { ignoredOf } from "./ignored";
import examples from "./ignored.examples.json";
import { drawingOf } from "./source";
import supported from "./supported.json";
import { isImplemented } from "./transform/transformed";

it.each(examples)("names the same settings as the import: $about", ({ panel, ignored }) => {
  expect(ignoredOf(panel)).toEqual(ignored);
});

it("implements the panels, transformations and calculations that are listed as supported", () => {
  expect(Object.keys(supported.panels).filter((type) => drawingOf(type) === undefined)).toEqual([]);
  const { "+": plain, ...withOptions } = supported.transformations;
  expect([...plain.split(" "), ...Object.keys(withOptions)].filter((id) => !isImplemented(id))).toEqual([]);
  // An unknown calculation gives the last value.
  const calcs = supported.calcs.replace("#", "90").split(" ");
  const isLast = (calc: string) => calculated([1, 40, 20, 30, 13], calc) === 13;
  expect(calcs.filter(isLast)).toEqual(["lastNotNull", "last"]);
});

import { describe, expect, it } from "vitest";
import { differences, merged } from "./difference";
import {
  editable,
  idOf,
  movedPanel,
  movedRow,
  movedToPart,
  panelFor,
  withNewPanel,
  withNewRow,
  withoutPanel,
  withPanel,
} from "./edit";
import type { Fields } from "./json";
import { placeOf } from "./layout";
import { partsOf } from "./parts";

const panel = (id: number, x: number, y: number, w = 12, h = 4) => ({
  id,
  type: "stat",
  title: `P${id}`,
  gridPos: { x, y, w, h },
});
const row = (id: number, y: number) => ({
  id,
  type: "row",
  title: `R${id}`,
  collapsed: false,
  panels: [],
  gridPos: { x: 0, y, w: 24, h: 1 },
});
const model = {
  title: "T",
  panels: [panel(1, 0, 0), panel(2, 12, 0), row(3, 4), panel(4, 0, 5, 24), row(5, 9), panel(6, 0, 10)],
};

/** `row: panels with their places`, part by part. */
const seen = (of: Fields) =>
  partsOf(of).map(({ row, panels }) => {
    const all = panels.map((each) => {
      const { x, y, w, h } = placeOf(each);
      return `${idOf(each)}@${x},${y} ${w}x${h}`;
    });
    return [row ? idOf(row) : "-", ...all].join(" ");
  });

describe("a dashboard that is edited", () => {
  it("gets panels where there is room, and loses them without holes", () => {
    const { model: more, id } = withNewPanel(model, panelFor("up", "Up"));
    expect(id).toBe(7);
    expect(seen(more)).toEqual(["- 1@0,0 12x4 2@12,0 12x4", "3 4@0,0 24x4", "5 6@0,0 12x4 7@12,0 12x8"]);
    const copied = withNewPanel(model, panel(1, 0, 0), 1);
    expect(seen(copied.model)[0]).toBe("- 1@0,0 12x4 2@12,0 12x4 7@0,4 12x4");
    expect(seen(withoutPanel(copied.model, 1))[0]).toBe("- 7@0,0 12x4 2@12,0 12x4");
    expect(seen(withNewPanel({ title: "empty" }, panelFor("up", "Up")).model)).toEqual(["- 1@0,0 12x8"]);
  });

  it("moves panels within and between its parts", () => {
    expect(seen(movedPanel(model, 1, { x: 12, y: 0, w: 12, h: 4 }))[0]).toBe("- 1@12,0 12x4 2@12,4 12x4");
    expect(seen(movedPanel(model, 1, { x: -5, y: 0, w: 99, h: 0 }))[0]).toBe("- 1@0,0 24x2 2@12,2 12x4");
    expect(seen(movedToPart(model, 1, 1, { x: 0, y: 0, w: 12, h: 4 }))).toEqual([
      "- 2@12,0 12x4",
      "3 1@0,0 12x4 4@0,4 24x4",
      "5 6@0,0 12x4",
    ]);
    expect(movedToPart(model, 1, 9, placeOf(panel(1, 0, 0)))).toBe(model);
  });

  it("has rows that move with their panels and leave these behind", () => {
    expect(seen(movedRow(model, 5, -1))).toEqual([
      "- 1@0,0 12x4 2@12,0 12x4",
      "5 6@0,0 12x4",
      "3 4@0,0 24x4",
    ]);
    expect(movedRow(model, 3, -1)).toBe(model);
    expect(seen(withoutPanel(model, 3))).toEqual(["- 1@0,0 12x4 2@12,0 12x4 4@0,4 24x4", "5 6@0,0 12x4"]);
    expect(seen(withNewRow(model, "new").model).at(-1)).toBe("7");
  });

  it("begins with numbers and places of their own", () => {
    const twice = { panels: [panel(1, 0, 0), panel(1, 0, 2), { type: "stat" }] };
    expect(seen(editable(twice))).toEqual(["- 1@0,0 12x4 2@0,4 12x8 3@0,12 12x4"]);
    expect(editable(editable(model))).toEqual(editable(model));
  });
});

describe("two versions", () => {
  const renamed = (of: Fields, id: number, title: string) =>
    withPanel(of, id, (each) => ({ ...each, title }));
  const base = editable(model);

  it("differ in what people see", () => {
    const after = renamed(withoutPanel({ ...base, title: "Other" }, 2), 1, "New");
    expect(differences(base, after)).toEqual([
      { what: "settings", title: "" },
      { what: "changed", title: "New" },
      { what: "removed", title: "P2" },
    ]);
    expect(differences(base, base)).toEqual([]);
  });

  it("become one where they changed different things", () => {
    const mine = withNewPanel(renamed(base, 1, "Mine"), panelFor("up", "Up")).model;
    const theirs = renamed({ ...base, title: "Theirs" }, 4, "Theirs");
    const both = merged(base, mine, theirs) ?? {};
    expect(both.title).toBe("Theirs");
    expect(differences(mine, both).map(({ title }) => title)).toEqual(["", "Theirs"]);
    expect(merged(base, mine, renamed(base, 1, "Also"))).toBeUndefined();
  });
});

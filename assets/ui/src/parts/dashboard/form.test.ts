import { describe, expect, it } from "vitest";
import { formOf, panelOfForm } from "./form";

const panel = {
  id: 4,
  type: "timeseries",
  title: "CPU",
  own: { stays: true },
  gridPos: { x: 0, y: 0, w: 12, h: 8 },
  fieldConfig: { defaults: { unit: "percent", custom: { fillOpacity: 10 } }, overrides: [{ matcher: {} }] },
  options: { legend: { displayMode: "table" } },
  targets: [{ refId: "A", expr: "up", legendFormat: "{{job}}", interval: "1m" }],
};
const json = (value: unknown) => JSON.parse(JSON.stringify(value));

describe("a panel in its form", () => {
  it("comes back as it was", () => {
    expect(json(panelOfForm(panel, formOf(panel)))).toEqual(panel);
  });

  it("takes what was typed, and leaves out what is no number", () => {
    const steps = [
      { from: "", colour: "green" },
      { from: "0.8", colour: "red" },
      { from: "soon", colour: "blue" },
    ];
    const form = { ...formOf(panel), unit: "bytes", decimals: "1", min: "x", steps };
    expect(json(panelOfForm(panel, form))).toMatchObject({
      own: { stays: true },
      fieldConfig: {
        defaults: {
          unit: "bytes",
          decimals: 1,
          thresholds: {
            steps: [
              { value: null, color: "green" },
              { value: 0.8, color: "red" },
            ],
          },
        },
      },
    });
    expect(json(panelOfForm(panel, form)).fieldConfig.defaults.min).toBeUndefined();
  });

  it("of another type asks and looks as that one does", () => {
    const stat = json(panelOfForm(panel, { ...formOf(panel), type: "stat" }));
    expect(stat).toMatchObject({
      type: "stat",
      options: {},
      targets: [{ expr: "up", instant: true, interval: "1m" }],
    });
    expect(stat.fieldConfig.defaults.custom).toBeUndefined();
    const words = json(panelOfForm({ type: "text" }, { ...formOf({ type: "text" }), content: "# Hi" }));
    expect(words).toEqual({ type: "text", title: "", options: { mode: "markdown", content: "# Hi" } });
    const old = { type: "text", mode: "html", content: "Before", options: {} };
    expect(formOf(old).content).toBe("Before");
    const edited = json(panelOfForm(old, { ...formOf(old), content: "After" }));
    expect(edited).toEqual({ type: "text", title: "", options: { mode: "html", content: "After" } });
  });

  it("of old is one of today once it is edited", () => {
    const old = { type: "graph", title: "Old", yaxes: [{ format: "bytes" }], targets: [] };
    const today = json(panelOfForm(old, formOf(old)));
    expect([today.type, today.fieldConfig.defaults.unit]).toEqual(["timeseries", "bytes"]);
  });
});

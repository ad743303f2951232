import { expect, it } from "vitest";
import { distinguishingLabels } from "./distinguishingLabels";

it("labels that differ are found, the machine first", () => {
  const same = { alertname: "Down", job: "node" };
  const sets = [
    { ...same, device: "sda", instance: "a:1" },
    { ...same, device: "sdb", instance: "b:1" },
  ];
  expect(distinguishingLabels(sets)).toEqual(["instance", "device"]);
  expect(distinguishingLabels([{ ...same, zone: "1" }, same])).toEqual(["zone"]);
  expect(distinguishingLabels([same, same])).toEqual([]);
  expect(distinguishingLabels([])).toEqual([]);
});

import { t } from "i18next";
import { expect, test } from "vitest";
import { regionWarnings } from "./RegionWarnings";

test("one region's warnings are shown, without those that the page words itself", () => {
  const storage = "long-term storage is not responding";
  const gaps = { missing: ["mon1"], warnings: ["Prometheus on mon1 is not responding", storage] };
  expect(regionWarnings(t, "eu", gaps)).toEqual([storage]);
});

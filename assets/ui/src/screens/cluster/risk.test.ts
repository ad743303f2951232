import { expect, it } from "vitest";
import type { Status } from "../../api/types";
import { riskOf } from "./risk";

it("reports no lost quorum while the node is starting", () => {
  const risk = (cluster: object) => riskOf({ cluster } as unknown as Status);
  expect(risk({ quorum: false, starting: true })).toBe("starting");
  expect(risk({ quorum: false })).toBe("no_quorum");
});

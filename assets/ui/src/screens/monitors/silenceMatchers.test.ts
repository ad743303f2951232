import { expect, it } from "vitest";
import { silenceMatchers } from "./silenceMatchers";

const at = (instance: string) => ({ labels: { project: "shop", job: "node", instance, rack: "a" } });

it("names one monitor exactly, and several by a pattern in which a dot is a dot", () => {
  expect(silenceMatchers([at("a.b:9100")])).toBe('project="shop"\njob="node"\ninstance="a.b:9100"');
  expect(silenceMatchers([at("a.b"), at("c")])).toBe('project="shop"\njob="node"\ninstance=~"a\\\\.b|c"');
});

it("offers no silence whose matchers would not reach the form", () => {
  expect(silenceMatchers(Array.from({ length: 1000 }, (_, n) => at(`machine-${n}`)))).toBeUndefined();
});

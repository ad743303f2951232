import { afterEach, describe, expect, it } from "vitest";
import { keepPast, readPast, remember } from "./queryHistory";

afterEach(() => localStorage.clear());

describe("queries of before", () => {
  it("stand there once each, the newest first, and not for ever", () => {
    const past = remember(remember([], ["a", "b"], 1), ["c", "a"], 2);
    expect(past).toEqual([
      { expr: "c", at: 2 },
      { expr: "a", at: 2 },
      { expr: "b", at: 1 },
    ]);
    const many = Array.from({ length: 100 }, (_, at) => `q${at}`);
    expect(remember(past, many, 3)).toHaveLength(60);
  });

  it("are kept by account, and survive what is no list of them", () => {
    keepPast("li", [{ expr: "up", at: 1 }]);
    expect(readPast("li")).toEqual([{ expr: "up", at: 1 }]);
    expect(readPast("sam")).toEqual([]);
    for (const broken of ["{", "{}", '[null, {"expr": 1}, "x"]']) {
      localStorage.setItem("wk-explore:li", broken);
      expect(readPast("li")).toEqual([]);
    }
  });
});

import { describe, expect, it } from "vitest";
import { differences, merged } from "./merge";

const began = { receiver: "ops", order: 0, projects: ["shop"] };
/** As a form writes it: without defaults. */
const start = { receiver: "ops", projects: ["shop"] };

describe("an object that two people change at once", () => {
  it("keeps both changes where they are of different fields", () => {
    const stored = { ...began, projects: ["shop", "till"] };
    const versions = { began, there: stored, start, here: { ...start, receiver: "retail" } };
    expect(merged(versions)).toEqual({ receiver: "retail", projects: ["shop", "till"] });
    expect(differences(versions)).toEqual([{ name: "projects", there: ["shop", "till"], here: ["shop"] }]);
  });

  it("shows both values where both changed the same field, and keeps the one typed here", () => {
    const stored = { ...began, receiver: "night" };
    const versions = { began, there: stored, start, here: { ...start, receiver: "retail" } };
    expect(differences(versions)).toEqual([{ name: "receiver", there: "night", here: "retail" }]);
    expect(merged(versions).receiver).toBe("retail");
  });

  it("has nothing to say where both did the same, or the other nothing", () => {
    const here = { ...start, receiver: "retail" };
    expect(differences({ began, there: { ...began, receiver: "retail" }, start, here })).toEqual([]);
    expect(differences({ began, there: began, start, here })).toEqual([]);
    expect(merged({ began, there: began, start, here })).toEqual(here);
  });

  it("takes over that a field is gone or new", () => {
    const { order: _, ...without } = began;
    const stored = { ...without, continue: true };
    expect(merged<object>({ began, there: stored, start: began, here: began })).toEqual(stored);
  });
});

import { expect, it } from "vitest";
import { subjectOf, withSubject } from "./subjectOf";

it("an alert goes by its monitor, its host, or its instance, also in its summary", () => {
  const labels = { instance: "10.0.0.3:9100", host: "web-3" };
  expect(subjectOf({ labels, monitor: { name: "web" } })).toBe("web");
  expect(subjectOf({ labels: { ...labels, via: "ping" } })).toBe("10.0.0.3:9100");
  expect(withSubject("/ on 10.0.0.3:9100 is full", { labels })).toBe("/ on web-3 is full");
  expect(withSubject("db is in standby", { labels: { instance: "db", host: "x" } })).toBe("db is in standby");
});

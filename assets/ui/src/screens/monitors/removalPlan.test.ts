import { expect, test, vi } from "vitest";
import { get } from "../../api/http";
import { removalPlan } from "./removalPlan";

vi.mock("../../api/http", () => ({ get: vi.fn() }));

const monitor = (id: string, project: string) => ({ id, project, labels: { project, instance: "a" } });
const [first, duplicate, foreign] = [monitor("1", "shop"), monitor("2", "shop"), monitor("3", "bank")];
const notified = [
  { projects: ["shop"], matchers: ['instance="a"'] },
  { projects: ["bank"], matchers: ['instance="a"'] },
  { projects: ["shop"], matchers: ['instance="b"'] },
  { projects: ["shop"], matchers: [] },
];
const shown = async (removed: (typeof first)[]) =>
  (await removalPlan({ notified } as never, removed)).notified;

test("the routing of an address is left out only when its last monitor in the project goes", async () => {
  vi.mocked(get).mockResolvedValue({ items: [first, duplicate, foreign], total: 3 });
  expect(await shown([first])).toEqual(notified);
  expect(await shown([first, duplicate])).toEqual(notified.slice(1));
});

test("nothing is left out if the other monitors are not known", async () => {
  vi.mocked(get).mockResolvedValue({ items: [first], total: 2 });
  expect(await shown([first])).toEqual(notified);
  vi.mocked(get).mockRejectedValue(new Error("unavailable"));
  expect(await shown([first])).toEqual(notified);
});

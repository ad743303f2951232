/** What jsdom lacks and Mantine needs. */
import "@testing-library/jest-dom/vitest";
import { configure } from "@testing-library/react";
import type { Area } from "../app/areas";
import { startLanguages, texts } from "../app/i18n";

// Only an upper bound: waiting ends as soon as the condition holds.
configure({ asyncUtilTimeout: 30_000 });

window.matchMedia = (media) =>
  ({ matches: false, media, addEventListener() {}, removeEventListener() {} }) as unknown as MediaQueryList;
window.ResizeObserver = class {
  observe() {}
  unobserve() {}
  disconnect() {}
};
Element.prototype.scrollIntoView = () => undefined;
performance.mark = (name) => ({ name }) as PerformanceMark;

await startLanguages("en");
const areas = Object.keys(import.meta.glob(["../locales/en/*.json", "!../locales/en/core.json"]));
await texts(...areas.map((path) => path.split("/").at(-1)?.replace(".json", "") as Area));

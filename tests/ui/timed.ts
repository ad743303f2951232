/** When something was on the page, by the page's own clock: nothing is asked of it while it works. */
import type { Page } from "@playwright/test";

interface Seen {
  from: number;
  there: number;
}

/** Of `count` elements that `selector` finds; to be called before the page is opened. */
export async function timed(page: Page, selector: string, count = 1) {
  await page.addInitScript(
    ({ selector, count }) => {
      const seen: Seen = { from: 0, there: 0 };
      Object.assign(window, { seen });
      window.addEventListener("click", (event) => (seen.from = event.timeStamp), true);
      const look = () => {
        const isThere = () => document.querySelectorAll(selector).length >= count;
        if (seen.there === 0 && isThere()) seen.there = performance.now();
        requestAnimationFrame(look);
      };
      requestAnimationFrame(look);
    },
    { selector, count },
  );
  /** Milliseconds since the page began, or since the click after `mark()`. */
  const took = () =>
    page.evaluate(() => {
      const { seen } = window as unknown as { seen: Seen };
      return seen.there - seen.from;
    });
  const mark = () =>
    page.evaluate(() => {
      const { seen } = window as unknown as { seen: Seen };
      Object.assign(seen, { from: Number.NaN, there: 0 });
    });
  const arrived = () =>
    page.waitForFunction(() => (window as unknown as { seen: Seen }).seen.there > 0);
  return { took, mark, arrived };
}

export const median = (values: readonly number[]) =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

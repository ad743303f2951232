/** Every page in every look: schemes, languages, widths. */
import type { APIRequestContext } from "@playwright/test";
import { expect, expectAccessible, expectLoaded, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

export interface Screen {
  name: string;
  /** May have to be asked for: the address of something that is there. */
  path: string | ((api: APIRequestContext) => Promise<string>);
  /** Its heading, by language. */
  en: string;
  zh: string;
  /** Something lies over the page. */
  drawer?: boolean;
  /** One of its looks is in the default run. */
  isDefault?: boolean;
}

const looks = (["light", "dark"] as const).flatMap((colorScheme) =>
  (["en", "zh"] as const).flatMap((language) =>
    ([1280, 360] as const).map((width) => ({ colorScheme, language, width })),
  ),
);

/**
 * Declares one test for each screen and look: accessible, no wider than the window, in its language. The default
 * run has one look of some screens, chosen by their position in the list; the long run has all looks of all.
 */
export function lookAt(screens: readonly Screen[]) {
  for (const [at, screen] of screens.entries()) {
    for (const [look, { colorScheme, language, width }] of looks.entries()) {
      // Three is coprime to the number of looks, and neighbours differ in more than the width.
      const details = screen.isDefault && look === (3 * at) % looks.length ? {} : LONG;
      test.describe(() => {
        test.use({ colorScheme, viewport: { width, height: 800 }, locale: language === "zh" ? "zh-CN" : "en-GB" });
        test(`${screen.name} is accessible, fits and speaks (${colorScheme}, ${language}, ${width})`, details, async ({ page, api }) => {
          await page.goto(typeof screen.path === "string" ? screen.path : await screen.path(api));
          const heading = page.getByRole("heading", { level: 1, name: screen[language], includeHidden: true });
          await expect(heading).toBeAttached();
          await expect(page.locator("html")).toHaveAttribute("lang", language);
          await expect(page).toHaveTitle(new RegExp(`^(\\(\\d+ [^)]+\\) )?${screen[language]} · .*Watchkeep$`));
          if (screen.drawer) await expect(page.getByRole("dialog").getByRole("heading").first()).toBeVisible();
          await expectLoaded(page);
          await expectNoSidewaysScroll(page);
          await expectAccessible(page, { withLayout: true });
          await picture(page, `${screen.name}-${colorScheme}-${language}-${width}`);
        });
      });
    }
  }
}

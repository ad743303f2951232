/** Whatever the portal offers to a role works for it, on the demo. `newTeam.spec.ts` has the same on an empty cluster. */
import { eachAccount, expectNoRefusal } from "./crawl";
import { test } from "./portal";

for (const { account, title, details } of eachAccount(["developer", "viewer"])) {
  test(`nothing that the demo offers to ${title} is refused`, details, async ({ browser, api, place }) => {
    test.setTimeout(900_000);
    await expectNoRefusal(browser, api, place.url, account, "web-shop");
  });
}

/** An empty cluster for the people who come after its administrator. */
import { eachAccount, expectNoRefusal } from "./crawl";
import { put, test } from "./emptyCluster";

for (const { account, title, details } of eachAccount(["developer"])) {
  test(`nothing that an empty cluster offers to ${title} is refused`, details, async ({ browser, cluster, page }) => {
    test.setTimeout(900_000);
    if (account.isConfined) await put(cluster.api, "projects/shop", {});
    await expectNoRefusal(browser, cluster.api, page.url(), account, "shop");
  });
}

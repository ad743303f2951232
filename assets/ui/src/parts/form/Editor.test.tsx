import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it } from "vitest";
import type { Objects } from "../../api/objects";
import type { Session } from "../../api/types";
import { boot } from "../../app/boot";
import { SessionProvider } from "../../app/session";
import { InhibitionForm } from "../../screens/routes/InhibitionForm";
import { renderAt } from "../../testing/renderAt";

afterEach(cleanup);

const saved = {
  name: "site-down",
  labels: {},
  revision: "1",
  spec: { title: "Site down", source_matchers: ['alertname="SiteDown"'], target_matchers: ['site="a"'] },
} as unknown as Objects["inhibition"];

/** The fields of a saved object that cannot be typed into, by what their account may change. */
async function fixedFields(changes: string[]) {
  boot.session = { user: "vera", changes, changes_shared: changes, projects: [] } as unknown as Session;
  Object.assign(window, { scrollTo: () => {} });
  renderAt("/", () => (
    <SessionProvider>
      <InhibitionForm existing={saved} close={() => {}} />
    </SessionProvider>
  ));
  await screen.findByLabelText(/^Name/);
  const fields = [...document.querySelectorAll<HTMLInputElement>("form input:not([type=hidden])")];
  return { all: fields.length, fixed: fields.filter((field) => field.readOnly).length };
}

it("fields are read-only for those who may not save them", async () => {
  const { all, fixed } = await fixedFields([]);
  expect(all).toBeGreaterThan(2);
  expect(fixed).toBe(all);
  expect(screen.queryByRole("button", { name: "Review the change" })).toBeNull();
});

it("no field is read-only for those who may", async () => {
  expect((await fixedFields(["inhibition"])).fixed).toBe(0);
});

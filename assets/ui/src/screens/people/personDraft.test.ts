import { expect, it } from "vitest";
import { contactOf, draftOf } from "./personDraft";

const li = { ...draftOf({}), title: "李娜", mail: "li@example.org" };

it("joins a new contact to an account only on request", () => {
  const everyone = [{ title: "Li Wei", user: "li" }];
  expect(contactOf(li, {}, everyone).name).toBe("li-2");
  expect(contactOf({ ...li, joined: "li" }, {}, everyone).name).toBe("li");
});

it("names the new account if another contact has its name", () => {
  const contact = contactOf({ ...li, addsAccount: true }, {}, [{ title: "Li Wei", contact: "li" }]);
  expect(contact).toMatchObject({ name: "li-2", spec: { user: "li" } });
});

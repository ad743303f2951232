import { expect, it } from "vitest";
import type { User } from "../../api/types";
import { contactOf, draftOf, faultsOf } from "./personDraft";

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

it("gives a new account all projects only by choice", () => {
  expect(faultsOf(li, {}).scope).toBeUndefined();
  expect(faultsOf({ ...li, addsAccount: true }, {}).scope).toBe("projects");
  expect(faultsOf({ ...li, addsAccount: true, allProjects: true }, {}).scope).toBeUndefined();
});

it("does not widen an account whose last project is removed", () => {
  const withoutProjects = (scope: string[]) => {
    const user = { name: "viewer", spec: { role: "viewer", scope } } as User;
    return faultsOf({ ...draftOf({ user }), scope: [] }, { user }).scope;
  };
  expect(withoutProjects(['project="shop"'])).toBe("projects");
  expect(withoutProjects([])).toBeUndefined();
});

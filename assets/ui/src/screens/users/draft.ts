/** The form values and validation of an account or a token. */
import { first, isName } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import { testOf } from "./selected";

export interface Draft {
  name: string;
  title: string;
  role: string;
  scope: string[];
  /** An empty scope gives all projects, so it needs this choice. */
  allProjects: boolean;
}

export const nothing: Draft = { name: "", title: "", role: "viewer", scope: [], allProjects: false };

export const isReadable = (scope: readonly string[]) => scope.every((text) => testOf(text) !== undefined);

export const scopeFault = (scope: readonly string[], allProjects: boolean) =>
  first([allProjects || scope.length > 0, "projects"], [isReadable(scope), "matcher"]);

export function check({ name, scope, allProjects }: Draft): Faults<Draft> {
  return {
    name: first([name !== "", "required"], [isName(name), "name"]),
    scope: scopeFault(scope, allProjects),
  };
}

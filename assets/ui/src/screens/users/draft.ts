/** The form values and validation of an account or a token. */
import { first, isName } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import { testOf } from "./selected";

export interface Draft {
  name: string;
  title: string;
  role: string;
  scope: string[];
}

export const nothing: Draft = { name: "", title: "", role: "viewer", scope: [] };

export const isReadable = (scope: readonly string[]) => scope.every((text) => testOf(text) !== undefined);

export function check({ name, scope }: Draft): Faults<Draft> {
  return {
    name: first([name !== "", "required"], [isName(name), "name"]),
    scope: first([isReadable(scope), "matcher"]),
  };
}

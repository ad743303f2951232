/** A role's scope: selected projects, or matchers for advanced users. */
import { Anchor } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { MatchersInput, ObjectsSelect } from "../../parts/form/inputs";
import type { FieldProps } from "../../parts/form/useFields";
import { chosenIn, scopeOfProjects } from "./selected";

interface ScopeInputProps {
  value: string[];
  change: (scope: string[]) => void;
  field: FieldProps;
  /** Nothing chosen means everywhere. */
  everywhere?: boolean;
}

export function ScopeInput({ value, change, field, everywhere = false }: ScopeInputProps) {
  const { t } = useTranslation();
  const chosen = chosenIn(value);
  const [wanted, setWanted] = useState(false);
  const byMatcher = wanted || chosen === undefined;
  return (
    <div>
      {byMatcher ? (
        <MatchersInput label={t("users.scope")} value={value} change={change} field={field} />
      ) : (
        <ObjectsSelect
          kind="project"
          label={t("users.projects")}
          value={chosen}
          change={(names) => change(scopeOfProjects(names))}
          field={{ ...field, description: "" }}
          placeholder={t(everywhere ? "users.all_projects" : "form.choose")}
        />
      )}
      {/* Matchers may express more than a list of projects can. */}
      {chosen === undefined ? null : (
        <Anchor component="button" type="button" size="xs" onClick={() => setWanted(!byMatcher)}>
          {t(byMatcher ? "users.by_project" : "users.by_matcher")}
        </Anchor>
      )}
    </div>
  );
}

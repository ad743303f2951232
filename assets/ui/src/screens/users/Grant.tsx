/** What somebody may do, and where: a role, matchers, and the projects that they select now. */
import { Checkbox, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { projects } from "../../api/queries";
import type { FieldProps } from "../../parts/form/useFields";
import { RoleSelect } from "./RoleSelect";
import { ScopeInput } from "./ScopeInput";
import { selected } from "./selected";

interface GrantProps {
  role: string;
  scope: string[];
  allProjects: boolean;
  change: (grant: { role?: string; scope?: string[]; allProjects?: boolean }) => void;
  field: FieldProps;
}

export function Grant({ role, scope, allProjects, change, field }: GrantProps) {
  const { t } = useTranslation();
  return (
    <>
      <RoleSelect value={role} change={(role) => change({ role })} />
      <Checkbox
        label={t("users.all_projects")}
        checked={allProjects}
        onChange={({ currentTarget: { checked } }) => change({ allProjects: checked, scope: [] })}
      />
      {allProjects ? null : <ScopeInput value={scope} change={(scope) => change({ scope })} field={field} />}
      <Selected scope={scope} />
    </>
  );
}

function Selected({ scope }: { scope: readonly string[] }) {
  const { t } = useTranslation();
  const { data } = useQuery(projects());
  if (data === undefined || scope.length === 0) return null;
  const names = selected(data.items, scope);
  const text =
    names === undefined
      ? t("users.unreadable")
      : names.length === 0
        ? t("users.selects_none")
        : t("users.selects", { count: names.length, names: names.join(", ") });
  return (
    <Text size="sm" c="dimmed" role="status" mt={-6}>
      {text}
    </Text>
  );
}

/** The role and scope that a new account or token has got. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import { useGrantWords } from "./grantWords";
import { chosenIn } from "./selected";

export interface RoleAndScope {
  role: string;
  scope: string[];
}

export function Granted({ role, scope }: RoleAndScope) {
  const { t } = useTranslation();
  const words = useGrantWords();
  const projects = useQuery(objects("project")).data?.items ?? [];
  const titles = chosenIn(scope)?.map((name) => {
    const project = projects.find((it) => it.name === name);
    return project ? titleOf(project) : name;
  });
  const where = scope.length === 0 ? t("users.all_projects") : words.scope(titles ?? scope);
  return (
    <Text size="sm" fw={600}>
      {t("users.granted", { role: words.role(role), scope: where })}
    </Text>
  );
}

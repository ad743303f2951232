/** "Who gets this?" for monitors that start with the recipients of their projects. */
import { Select, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { recipientChoice } from "../../api/recipients";
import { Card } from "../../parts/Card";
import { Stale } from "../../parts/Stale";
import { ChooseButton } from "./ChooseButton";
import { Result } from "./Result";

export default function ProjectChoice({ projects }: { projects: string[] }) {
  const { t } = useTranslation();
  const [selected, select] = useState<string | null>(null);
  const project = projects.find((it) => it === selected) ?? projects[0] ?? "";
  const query = useQuery(recipientChoice(`project/${project}`, project));
  const { data } = query;
  return (
    <Card title={t("recipients.question")}>
      <Stack gap="xs" align="flex-start">
        {projects.length > 1 ? (
          <Select
            label={t("recipients.subject")}
            data={projects}
            value={project}
            onChange={select}
            allowDeselect={false}
            searchable
          />
        ) : null}
        <Stale query={query} title={t("recipients.failed")} />
        {data ? <Result of={data} /> : null}
        <Text size="sm" c="dimmed">
          {t("recipients.of_project", { project: data?.title || project })}
        </Text>
        {data?.subject && data.choice ? (
          <ChooseButton text={t("recipients.change_project")} subject={data.subject} />
        ) : null}
      </Stack>
    </Card>
  );
}

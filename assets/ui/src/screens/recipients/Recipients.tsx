/** Who is notified: the default, and the projects, rules and monitors with recipients of their own. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { DEFAULT, type RecipientChoice, recipientChoices } from "../../api/recipients";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import { ChooseButton } from "./ChooseButton";
import { Result } from "./Result";

export function Recipients() {
  const { t } = useTranslation();
  const query = useQuery(recipientChoices());
  const { project } = useScope();
  const items = query.data?.items.filter(
    (it) => !project || it.project === project || it.subject === DEFAULT,
  );
  const head = (
    <tr>
      <th>{t("recipients.subject")}</th>
      <th colSpan={2}>{t("recipients.title")}</th>
    </tr>
  );
  return (
    <Page
      title={t("recipients.title")}
      lead={t("recipients.lead")}
      actions={<ChooseButton text={t("recipients.for_project")} />}
    >
      <Stale query={query} title={t("recipients.failed")} />
      <Card flush>
        {query.isPending ? <Loading /> : null}
        {items ? (
          <Table label={t("recipients.title")} head={head}>
            {items.map((item) => (
              <Row key={item.subject} item={item} />
            ))}
          </Table>
        ) : null}
      </Card>
    </Page>
  );
}

function Row({ item }: { item: RecipientChoice }) {
  const { t } = useTranslation();
  const { subject, title, project, choice } = item;
  return (
    <tr>
      <td>
        {subject === DEFAULT ? t("recipients.default") : title}
        <Text size="xs" c="dimmed">
          {subject.startsWith("project/") ? (
            t("dimension.project")
          ) : project ? (
            <ProjectTitle name={project} />
          ) : null}
        </Text>
      </td>
      <td>
        <Result of={item} />
      </td>
      <td>{choice ? <ChooseButton text={t("recipients.change")} subject={subject} /> : null}</td>
    </tr>
  );
}

/** "Who gets this?" on the page of a monitor, a rule or a project. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { recipientChoice } from "../../api/recipients";
import { Card } from "../../parts/Card";
import { Stale } from "../../parts/Stale";
import { ChooseButton } from "./ChooseButton";
import { Result } from "./Result";

export default function ChoiceCard({ subject, project = "" }: { subject: string; project?: string }) {
  const { t } = useTranslation();
  const query = useQuery(recipientChoice(subject, project));
  const button = query.data?.choice ? <ChooseButton text={t("recipients.change")} subject={subject} /> : null;
  return (
    <Card title={t("recipients.question")} action={button}>
      <Stale query={query} title={t("recipients.failed")} />
      {query.data ? <Result of={query.data} /> : null}
    </Card>
  );
}

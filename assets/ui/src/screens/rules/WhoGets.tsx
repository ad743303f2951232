/** Who is notified of a rule's alerts in each project, the route that leads there, and a test message. */
import { Group, Radio, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { explain } from "../../api/notifications";
import { type AudienceRequest, audiences } from "../../api/rules";
import type { Labels, RuleAudience } from "../../api/types";
import { useProblemText } from "../../parts/problemText";
import { TestButton } from "../../parts/TestButton";
import { Answer } from "../routes/Answer";
import { projectNames } from "./audiences";
import style from "./Rules.module.css";

export function DraftAudiences({ rule }: { rule: AudienceRequest }) {
  const query = useQuery(audiences(rule));
  return query.data ? <WhoGets audiences={query.data.items} /> : <Pending error={query.error} />;
}

export function WhoGets({ audiences }: { audiences: readonly RuleAudience[] }) {
  const { t, i18n } = useTranslation();
  const [chosen, setChosen] = useState<string>();
  const keyOf = ({ labels }: RuleAudience) => JSON.stringify(labels);
  const shown =
    audiences.find((each) => keyOf(each) === chosen) ??
    audiences.find(({ receivers }) => receivers.length > 0) ??
    audiences[0];
  if (shown === undefined) return null;
  const list = (titles: string[]) => new Intl.ListFormat(i18n.language, { style: "narrow" }).format(titles);
  if (shown.n_projects === 0 && shown.receivers.length > 0) {
    return <Text size="sm">{t("rules.who.no_series", { receivers: list(shown.receivers) })}</Text>;
  }
  const label = (audience: RuleAudience) => {
    const projects = projectNames(t, i18n.language, audience);
    return audience.receivers.length === 0 ? (
      <span className={style.bad}>{t("rules.who.nobody_for", { projects })}</span>
    ) : (
      t("rules.who.receivers_for", { receivers: list(audience.receivers), projects })
    );
  };
  return (
    <>
      {audiences.length > 1 ? (
        <Radio.Group label={t("rules.who.by_project")} value={keyOf(shown)} onChange={setChosen} mb="md">
          <Stack gap={6} mt={6}>
            {audiences.map((each) => (
              <Radio key={keyOf(each)} value={keyOf(each)} label={label(each)} />
            ))}
          </Stack>
        </Radio.Group>
      ) : null}
      <Route labels={shown.labels} />
    </>
  );
}

function Pending({ error }: { error: Error | null }) {
  const { t } = useTranslation();
  const problem = useProblemText(error);
  if (error) return <p className={style.warning}>{t("rules.who.failed", { problem })}</p>;
  return <Text c="dimmed">{t("loading")}</Text>;
}

function Route({ labels }: { labels: Labels }) {
  const query = useQuery({ ...explain({ labels }), retry: false });
  if (query.error || query.data === undefined) return <Pending error={query.error} />;
  const receivers = new Map(
    query.data.told.flatMap(({ receiver, receiver_title }) =>
      receiver ? [[receiver, receiver_title || receiver] as const] : [],
    ),
  );
  return (
    <>
      <Answer answer={query.data} />
      <Group gap="xs" mt="sm">
        {[...receivers].map(([name, title]) => (
          <TestButton key={name} kind="receiver" name={name} title={title} />
        ))}
      </Group>
    </>
  );
}

/** Teams with their members and receivers. */
import { Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import { people } from "../../api/people";
import { useMayChange } from "../../app/session";
import { Card } from "../../parts/Card";
import { ButtonLink, TextLink } from "../../parts/links";
import { nameList } from "../../parts/nameList";
import { ReachLine } from "../../parts/ReachLine";
import { Stale } from "../../parts/Stale";

export function Teams() {
  const { t, i18n } = useTranslation();
  const query = useQuery(objects("team"));
  const everyone = useQuery(people()).data?.items ?? [];
  const members = (names: string[] = []) => everyone.filter((it) => names.includes(it.contact ?? ""));
  const add = useMayChange("team") ? (
    <ButtonLink to="/people/$kind" params={{ kind: "team" }} size="xs" variant="default">
      {t("people.new.teams")}
    </ButtonLink>
  ) : null;
  return (
    <Card title={t("people.tab.teams")} action={add}>
      <Stack gap="sm" fz="sm">
        <Stale query={query} title={t("list.failed")} />
        {query.data?.items.length === 0 ? t("people.team.none") : null}
        {query.data?.items.map((team) => (
          <div key={team.name}>
            <TextLink to="/people/$kind/$name" params={{ kind: "team", name: team.name }} fw={600}>
              {titleOf(team)}
            </TextLink>
            <div>{nameList(members(team.spec.members), i18n.language)}</div>
            {team.spec.receiver ? <ReachLine receiver={team.spec.receiver} /> : null}
          </div>
        ))}
      </Stack>
    </Card>
  );
}

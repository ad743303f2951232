/** Who is on call: now, and day by day in a week; and who takes whose day. */

import { Button, Group, Text } from "@mantine/core";
import { IconCalendarUser, IconChevronLeft, IconChevronRight, IconPlus } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import { onCall } from "../../api/onCall";
import { useMayChange, useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { addDays, isDate, midnight, mondayOf, today } from "../../parts/days";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { DAYS, Week } from "./Week";

const route = getRouteApi("/on-call");

export function OnCall() {
  const seesAll = useMayEverywhere("viewer");
  const { t, i18n } = useTranslation();
  const { week } = route.useSearch();
  const navigate = route.useNavigate();
  const may = useMayChange("rotation");
  const monday = mondayOf(isDate(week) ? week : today());
  const query = useQuery(onCall(monday, DAYS + 1));
  const declared = useQuery(objects("rotation")).data?.items ?? [];
  const days = new Intl.DateTimeFormat(i18n.language, { dateStyle: "medium", timeZone: "UTC" });
  const show = (date: string | undefined) =>
    void navigate({ to: ".", search: (before) => ({ ...before, week: date }), replace: true });
  const isNow = monday === mondayOf(today());
  return (
    <Page
      title={t("oncall.title")}
      lead={t("oncall.lead")}
      actions={
        may ? (
          <ButtonLink to="/on-call/new" search={true} leftSection={<IconPlus size={16} aria-hidden />}>
            {t("oncall.new")}
          </ButtonLink>
        ) : null
      }
    >
      <Group gap="xs">
        <Button
          variant="default"
          px={10}
          aria-label={t("oncall.before")}
          onClick={() => show(addDays(monday, -DAYS))}
        >
          <IconChevronLeft size={18} aria-hidden />
        </Button>
        <Button
          variant="default"
          px={10}
          aria-label={t("oncall.after")}
          onClick={() => show(addDays(monday, DAYS))}
        >
          <IconChevronRight size={18} aria-hidden />
        </Button>
        {isNow ? null : (
          <Button variant="default" onClick={() => show(undefined)}>
            {t("oncall.this_week")}
          </Button>
        )}
        <Text fw={600} aria-live="polite">
          {days.formatRange(midnight(monday), midnight(addDays(monday, DAYS - 1)))}
        </Text>
      </Group>
      <Stale query={query} title={t("list.failed")} />
      {query.data === undefined ? (
        query.error ? null : (
          <Loading />
        )
      ) : query.data.items.length === 0 ? (
        <Card>
          <Empty
            icon={IconCalendarUser}
            title={t(seesAll ? "oncall.none" : "list.none_visible")}
            text={t("oncall.none_text")}
          />
        </Card>
      ) : (
        query.data.items.map((rotation) => (
          <Week
            key={rotation.name}
            rotation={rotation}
            object={declared.find(({ name }) => name === rotation.name)}
          />
        ))
      )}
      <Outlet />
    </Page>
  );
}

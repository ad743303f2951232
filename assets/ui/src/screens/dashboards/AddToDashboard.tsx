/** Puts a query on a dashboard: it opens there to be changed, and is saved with it. */
import { Button, Group, Select, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { dashboards } from "../../api/dashboards";
import { useMayChangeShared } from "../../app/session";
import { Dialog } from "../../parts/Dialog";
import { ButtonLink } from "../../parts/links";
import { Stale } from "../../parts/Stale";

export function AddToDashboard({ expr, close }: { expr: string; close: () => void }) {
  const { t, i18n } = useTranslation();
  const navigate = useNavigate();
  const shared = useMayChangeShared("dashboard");
  const query = useQuery(dashboards({}, undefined, i18n.language));
  const [chosen, setChosen] = useState<string | null>(null);
  const own = (query.data?.items ?? []).filter(
    ({ built_in, project }) => !built_in && (shared || project !== ""),
  );
  const go = (name: string) =>
    void navigate({ to: "/dashboards/$name", params: { name }, search: { edit: true, add: [expr] } });
  return (
    <Dialog opened title={t("dashboards.put.title")} close={close}>
      <Stack>
        <Stale query={query} title={t("list.failed")} />
        <Select
          data-autofocus
          label={t("dashboards.put.which")}
          searchable
          placeholder={t("form.choose")}
          nothingFoundMessage={t("form.nothing_found")}
          data={own.map(({ name, title }) => ({ value: name, label: title }))}
          value={chosen}
          onChange={setChosen}
        />
        <Group justify="flex-end">
          <ButtonLink to="/dashboards/add/new" search={{ add: [expr] }} variant="default">
            {t("dashboards.new")}
          </ButtonLink>
          <Button disabled={chosen === null} onClick={() => chosen !== null && go(chosen)}>
            {t("dashboards.put.action")}
          </Button>
        </Group>
      </Stack>
    </Dialog>
  );
}

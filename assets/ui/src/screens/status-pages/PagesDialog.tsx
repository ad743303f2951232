/** The status pages, or the form of one. Without any, it opens on the form. */
import { Alert, Button, Stack, Text } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { apply } from "../../api/changes";
import type { Monitor } from "../../api/monitors";
import { objects } from "../../api/objects";
import { type StoredStatusPage, statusPages, storedStatusPages } from "../../api/statusPages";
import { Dialog } from "../../parts/Dialog";
import { AddRow } from "../../parts/form/RowButtons";
import { Loading } from "../../parts/Loading";
import { useMissingRight } from "../../parts/NeedsRight";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { useSave } from "../../parts/useSave";
import { settingsWith } from "../first/settings";
import { PageForm } from "./PageForm";
import { PageRow } from "./PageRow";

export default function PagesDialog({ selected, close }: { selected: Monitor[]; close: () => void }) {
  const { t } = useTranslation();
  const observed = useQuery({ ...statusPages(), refetchOnMount: "always" });
  const stored = useQuery(storedStatusPages());
  const [editing, setEditing] = useState<{ page?: StoredStatusPage }>();
  const pages = stored.data?.items;
  const refresh = () => Promise.all([observed.refetch(), stored.refetch()]);
  const showList = () => setEditing(undefined);
  const content = (all: StoredStatusPage[]) =>
    editing || all.length === 0 ? (
      <PageForm
        stored={editing?.page}
        selected={selected}
        taken={all.map(({ name }) => name)}
        cancel={editing ? showList : close}
        done={() => void refresh().then(showList)}
      />
    ) : (
      <>
        {all.map((page) => {
          const item = observed.data?.items.find(({ name }) => name === page.name);
          return item ? (
            <PageRow key={page.name} page={page} item={item} edit={() => setEditing({ page })} />
          ) : null;
        })}
        <AddRow add={() => setEditing({})}>{t("publish.add_page")}</AddRow>
      </>
    );
  return (
    <Dialog opened title={t("kind.status-page")} close={close} size={680}>
      <Stack gap="md">
        {stored.error ? (
          <Stale query={stored} title={t("list.failed")} />
        ) : (
          <Stale query={observed} title={t("list.failed")} />
        )}
        {observed.data?.allowed === false ? <NotAllowed allowed={() => void refresh()} /> : null}
        {pages ? content(pages) : stored.error ? null : <Loading />}
      </Stack>
    </Dialog>
  );
}

function NotAllowed({ allowed }: { allowed: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const { save, busy, error } = useSave();
  const whomToAsk = useMissingRight()("settings");
  const allow = async () => {
    const { items } = await queries.fetchQuery({ ...objects("settings"), staleTime: 0 });
    return apply([settingsWith(items[0], { public_status_pages: true })]);
  };
  return (
    <Alert color="gray" role="note">
      <Text size="sm">
        {t("publish.off")} {whomToAsk}
      </Text>
      {whomToAsk ? null : (
        <Button
          size="xs"
          mt="xs"
          loading={busy}
          onClick={() => void save(t("publish.allowed"), allow, allowed)}
        >
          {t("publish.allow")}
        </Button>
      )}
      {error ? <ProblemBox error={error} /> : null}
    </Alert>
  );
}

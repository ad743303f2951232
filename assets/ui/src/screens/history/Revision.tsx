/** The drawer of one revision: everything it changed, and the way back from all or one of it. */
import { Alert, Text } from "@mantine/core";
import { IconArrowBackUp } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { revision } from "../../api/queries";
import type { HistoryEntry } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Facts } from "../../parts/Facts";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { isOwn } from "./actor";
import { Changes } from "./Changes";

const route = getRouteApi("/system/history/$revision");

export function Revision() {
  const { t } = useTranslation();
  const { revision: id } = route.useParams();
  const navigate = useNavigate();
  const query = useQuery(revision(id));
  const close = () => void navigate({ to: "/system/history", search: true });
  return (
    <Panel title={t("history.revision", { revision: id })} close={close} size={760}>
      <Stale query={query} title={t("history.failed")} />
      {query.data === undefined ? (
        query.error ? null : (
          <Loading />
        )
      ) : (
        <Details entries={query.data.items} close={close} />
      )}
    </Panel>
  );
}

function Details({ entries, close }: { entries: HistoryEntry[]; close: () => void }) {
  const { t } = useTranslation();
  const [first] = entries;
  if (first === undefined) return <Text c="dimmed">{t("history.none")}</Text>;
  const own = isOwn(first.actor);
  const undone = own ? /^revision (\d+)\b/.exec(first.why)?.[1] : undefined;
  return (
    <>
      {own ? (
        <Alert
          mb="md"
          color="yellow"
          variant="outline"
          icon={<IconArrowBackUp aria-hidden />}
          title={t("history.undone_by_itself")}
        >
          {first.why}
          {undone ? (
            <>
              {" "}
              <TextLink to="/system/history/$revision" params={{ revision: undone }} search={true} size="sm">
                {t("history.undone_look", { revision: undone })}
              </TextLink>
            </>
          ) : null}
        </Alert>
      ) : null}
      <Facts
        facts={[
          [t("history.column.when"), <Ago key="when" at={first.at} focusable />],
          [t("history.column.who"), first.actor],
          // Said above already.
          ...(own
            ? []
            : ([[t("history.column.why"), first.why || t("history.no_why")]] as [string, string][])),
        ]}
      />
      <Changes entries={entries} reverted={close} />
    </>
  );
}

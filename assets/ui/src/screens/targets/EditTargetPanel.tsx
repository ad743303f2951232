/** The form of a target alone in a drawer. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { target } from "../../api/queries";
import { Loading } from "../../parts/Loading";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { EditTarget } from "./EditTarget";

export default function EditTargetPanel({ name, close }: { name: string; close: () => void }) {
  const { t } = useTranslation();
  // Never from the cache: the form keeps the revision that it starts with.
  const query = useQuery({ ...target(name), refetchOnMount: "always" });
  return (
    <Panel title={name} close={close}>
      <Stale query={query} title={t("targets.one_failed")} />
      {!query.isFetchedAfterMount ? (
        <Loading />
      ) : query.data ? (
        <EditTarget target={query.data} close={close} />
      ) : null}
    </Panel>
  );
}

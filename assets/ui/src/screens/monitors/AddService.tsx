/** The form of a pack, over the list of monitors. */

import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { projects } from "../../api/queries";
import { useScope } from "../../app/useScope";
import { PackPanel } from "../packs/PackPanel";
import { useBackToList } from "./useBackToList";

const route = getRouteApi("/monitors/add/service/$pack");

export function AddService() {
  const { pack } = route.useParams();
  const back = useBackToList();
  const { data, isPending } = useQuery(projects(useScope()));
  if (isPending) return null;
  const only = data?.total === 1 ? data.items[0]?.name : undefined;
  return (
    <PackPanel
      name={pack}
      given={{ fill: only === undefined ? [] : [`project=${only}`] }}
      formOnly
      close={back}
    />
  );
}

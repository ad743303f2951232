/** A pack over the list of packs. */

import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { PackPanel } from "./PackPanel";

const route = getRouteApi("/packs/$name");

export function PackOne() {
  const { name } = route.useParams();
  const given = route.useSearch();
  const { host } = given;
  const navigate = useNavigate();
  const close = () => {
    if (host === undefined) void navigate({ to: "/packs" });
    else void navigate({ to: "/hosts/$name", params: { name: host }, search: {} });
  };
  return <PackPanel name={name} given={given} close={close} />;
}

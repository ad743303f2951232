/** An exporter over the list of exporters. */

import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { ExporterPanel } from "./ExporterPanel";

const route = getRouteApi("/exporters/$name");

export function ExporterOne() {
  const { name } = route.useParams();
  const navigate = useNavigate();
  return <ExporterPanel name={name} close={() => void navigate({ to: "/exporters" })} />;
}

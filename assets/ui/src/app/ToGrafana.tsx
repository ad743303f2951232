/** Grafana redirects here for sign-in. Afterwards the same address leads to Grafana. */
import { useEffect } from "react";
import { Loading } from "../parts/Loading";
import { boot } from "./boot";
import { Missing } from "./Missing";

export function ToGrafana() {
  // A user who was already signed in would only get here if Grafana is unavailable.
  const leadsOn = boot.grafana && boot.session === null;
  useEffect(() => {
    if (leadsOn) window.location.replace(boot.loaded);
  }, [leadsOn]);
  return leadsOn ? <Loading /> : <Missing />;
}

/** Closes a form over the list of monitors. */
import { useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { searchOfTarget } from "../../api/monitors";
import { target } from "../../api/queries";

/** Given the target or exporter that was added, the list then shows its monitors. */
export function useBackToList(): (added?: { kind: string; name: string }) => void {
  const navigate = useNavigate();
  const queries = useQueryClient();
  const show = (q?: string) => void navigate({ to: "/monitors", search: q === undefined ? true : { q } });
  return (added) => {
    if (added?.kind !== "target") return show(added?.name);
    // The change is saved either way, so a target that cannot be read only costs the filter.
    queries.fetchQuery(target(added.name)).then(
      ({ spec }) => show(searchOfTarget(spec)),
      () => show(),
    );
  };
}

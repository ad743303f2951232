/** Closes a form over the list of monitors. */
import { useNavigate } from "@tanstack/react-router";

/** With the name of the object that was added, the list shows only its monitors. */
export function useBackToList(): (added?: string) => void {
  const navigate = useNavigate();
  return (added) => void navigate({ to: "/monitors", search: added === undefined ? true : { q: added } });
}

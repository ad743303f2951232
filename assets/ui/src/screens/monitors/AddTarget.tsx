/** The form of a new target, over the list of monitors. */
import { NewTargetPanel } from "../targets/NewTargetPanel";
import { useBackToList } from "./useBackToList";

export function AddTarget() {
  const back = useBackToList();
  return <NewTargetPanel close={back} added={back} />;
}

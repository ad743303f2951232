/** The command that installs the agent on a machine, over the list of monitors. */
import { AddHosts } from "../hosts/AddHosts";
import { useBackToList } from "./useBackToList";

export function AddHost() {
  const back = useBackToList();
  return <AddHosts close={() => back()} />;
}

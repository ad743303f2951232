/** The form of a host alone in a drawer. */
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import { HostForm } from "./HostForm";

export default function EditHostPanel({ name, close }: { name: string; close: () => void }) {
  return (
    <ObjectPanel kind="host" name={name} title={name} close={close}>
      {(existing) => (existing ? <HostForm existing={existing} close={close} /> : null)}
    </ObjectPanel>
  );
}

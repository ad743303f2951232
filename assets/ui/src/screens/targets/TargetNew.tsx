/** A new target over the list of targets. */

import { useNavigate } from "@tanstack/react-router";
import { NewTargetPanel } from "./NewTargetPanel";

export function TargetNew() {
  const navigate = useNavigate();
  return (
    <NewTargetPanel
      close={() => void navigate({ to: "/targets", search: true })}
      added={(name) => void navigate({ to: "/targets/$name", params: { name }, search: true })}
    />
  );
}

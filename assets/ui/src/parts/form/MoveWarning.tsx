/** Says what a move means, once a form names another project than it began with. */
import { createContext, type ReactNode, use, useState } from "react";

/** Provided by the page that opens the form, since it knows what is being moved. */
export const MoveConsequences = createContext<ReactNode>(null);

export function MoveWarning({ project, otherwise }: { project: string; otherwise?: ReactNode }) {
  const [initial] = useState(project);
  const consequences = use(MoveConsequences);
  return project !== initial && consequences ? consequences : otherwise;
}

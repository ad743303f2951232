/** A fault that several nodes report is shown once. */
import type { Fault } from "../../api/types";

export interface DistinctFault {
  key: string;
  /** Its oldest report. */
  fault: Fault;
  nodes: string[];
}

export function distinctFaults(faults: Fault[]): DistinctFault[] {
  const byKey = new Map<string, DistinctFault>();
  for (const fault of faults) {
    const key = `${fault.code} ${fault.object} ${fault.message}`;
    const entry = byKey.get(key) ?? { key, fault, nodes: [] };
    if (fault.since < entry.fault.since) entry.fault = fault;
    if (fault.node) entry.nodes.push(fault.node);
    byKey.set(key, entry);
  }
  return [...byKey.values()];
}

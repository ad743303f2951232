/** Which monitors of the list are selected. The selection outlasts a change of the filter. */
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { type Monitor, type MonitorFilter, monitors } from "../../api/monitors";
import type { Scope } from "../../api/queries";

/** The largest page of the API. */
const PAGE = 1000;

export interface MonitorSelection {
  monitors: Monitor[];
  has: (id: string) => boolean;
  toggle: (monitor: Monitor) => void;
  /** Selects everything that matches the filter, also rows that are not loaded yet. */
  selectAll: () => void;
  /** `selectAll` is waiting for the server. */
  isSelecting: boolean;
  clear: () => void;
  /** Why `selectAll` failed. */
  error: unknown;
}

export function useMonitorSelection(scope: Scope, filter: MonitorFilter): MonitorSelection {
  const queries = useQueryClient();
  const [selected, setSelected] = useState<ReadonlyMap<string, Monitor>>(new Map());
  // `isPending` changes only after the click, when React has already unchecked the box.
  const [isSelecting, setSelecting] = useState(false);
  const all = useMutation({
    mutationFn: async () => {
      const found = new Map<string, Monitor>();
      // By name, because a state that changes between two pages would move its monitor.
      for (let offset = 0, total = 1; offset < total; offset += PAGE) {
        const page = await queries.fetchQuery(
          monitors(scope, { ...filter, sort: "name", limit: PAGE, offset }),
        );
        for (const monitor of page.items) found.set(monitor.id, monitor);
        total = page.total;
      }
      setSelected(found);
    },
    onSettled: () => setSelecting(false),
  });
  return {
    monitors: [...selected.values()],
    has: (id) => selected.has(id),
    toggle: (monitor) =>
      setSelected((before) => {
        const next = new Map(before);
        if (!next.delete(monitor.id)) next.set(monitor.id, monitor);
        return next;
      }),
    selectAll: () => {
      setSelecting(true);
      all.mutate();
    },
    isSelecting,
    clear: () => setSelected(new Map()),
    error: all.error,
  };
}

/** The search and the filters of a list. On a phone the filters take one line, which scrolls. */
import type { ReactNode } from "react";
import style from "./Facets.module.css";

export function FilterBar({ search, children }: { search: ReactNode; children: ReactNode }) {
  return (
    <div className={style.bar}>
      {search}
      <div className={style.filters}>{children}</div>
    </div>
  );
}

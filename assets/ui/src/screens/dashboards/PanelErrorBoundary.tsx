/** A mistake in drawing costs one panel, which says so in its place. */
import { CatchBoundary } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import style from "./Board.module.css";
import { PartLoadError } from "./lazyParts";

interface KeptProps {
  /** Once this is another one, it is tried again. */
  of: unknown;
  /** What stands around the words, where that is lost with the rest. */
  around?: (words: ReactNode) => ReactNode;
  children: ReactNode;
}

export function PanelErrorBoundary({ of, around = (words) => words, children }: KeptProps) {
  return (
    <CatchBoundary getResetKey={() => of} errorComponent={({ error }) => around(<Broken error={error} />)}>
      {children}
    </CatchBoundary>
  );
}

function Broken({ error }: { error: unknown }) {
  const { t } = useTranslation();
  // The page knows how to begin anew, also on a wall.
  if (error instanceof PartLoadError) throw error;
  return (
    <p className={style.problem} role="alert">
      {t("dashboards.broken", { error: error instanceof Error ? error.message : String(error) })}
    </p>
  );
}

/** Confines a rendering error to one panel, which shows a message instead. */
import { CatchBoundary } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import style from "./Board.module.css";
import { PartLoadError } from "./lazyParts";

interface KeptProps {
  /** Rendering is retried when this changes. */
  of: unknown;
  /** Wraps the message if the panel's frame failed, too. */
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
  // The page handles this by reloading, also in wall mode.
  if (error instanceof PartLoadError) throw error;
  return (
    <p className={style.problem} role="alert">
      {t("dashboards.broken", { error: error instanceof Error ? error.message : String(error) })}
    </p>
  );
}

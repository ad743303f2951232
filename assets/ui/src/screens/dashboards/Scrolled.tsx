/** Content that may overflow; it is a tab stop only if there is a lot of it. */
import type { ReactNode } from "react";
import style from "./views.module.css";

interface ScrolledProps {
  label: string;
  many: boolean;
  className: string | undefined;
  children: ReactNode;
}

export function Scrolled({ label, many, className, children }: ScrolledProps) {
  const classes = `${className} ${style.scrolled}`;
  if (!many) return <div className={classes}>{children}</div>;
  return (
    // A group, not a landmark: a page has many of them.
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is for form controls
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard
    <div role="group" className={classes} aria-label={label} tabIndex={0}>
      {children}
    </div>
  );
}

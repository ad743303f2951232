/** A button whose menu is loaded on demand, to keep it out of the first page. */
import {
  type ComponentType,
  cloneElement,
  type LazyExoticComponent,
  type ReactElement,
  Suspense,
  useState,
} from "react";

export interface Opened {
  /** The menu's anchor. */
  button: ReactElement<Pressed>;
}

interface Pressed {
  onClick?: () => void;
  onMouseEnter?: () => void;
  onFocus?: () => void;
  "aria-haspopup"?: "menu" | "dialog";
}

interface OnDemandProps extends Opened {
  kind: "menu" | "dialog";
  load: () => Promise<unknown>;
  /** Renders already open. */
  content: LazyExoticComponent<ComponentType<Opened>>;
}

export function OnDemand({ button, kind, load, content: Content }: OnDemandProps) {
  const [requested, setRequested] = useState(false);
  if (requested) {
    return (
      <Suspense fallback={button}>
        <Content button={button} />
      </Suspense>
    );
  }
  return cloneElement(button, {
    "aria-haspopup": kind,
    onClick: () => setRequested(true),
    onMouseEnter: () => void load(),
    onFocus: () => void load(),
  });
}

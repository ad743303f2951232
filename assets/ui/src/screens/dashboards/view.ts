/** The props of every panel view. */
import type { Drawn } from "../../parts/dashboard/drawn";
import type { Fields } from "../../parts/dashboard/json";

export interface ViewProps {
  /** The panel's display title. */
  title: string;
  data: {
    drawn: Drawn;
    /** Seconds since the epoch. */
    from: number;
    to: number;
  };
  options: Fields;
}

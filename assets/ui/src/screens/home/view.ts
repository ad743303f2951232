/** Which first page an account sees. */
import type { HomeView, Session } from "../../api/types";

export const homeViews: readonly HomeView[] = ["manager", "developer", "operations"];

/** The account's choice, else the default for its role. */
export function viewOf(session: Pick<Session, "role" | "home"> | null): HomeView {
  if (session?.home) return session.home;
  if (session?.role === "viewer") return "manager";
  return session?.role === "developer" ? "developer" : "operations";
}

/** Closes a form over the list of monitors. */
import { useNavigate } from "@tanstack/react-router";

export function useBackToList(): () => void {
  const navigate = useNavigate();
  return () => void navigate({ to: "/monitors", search: true });
}

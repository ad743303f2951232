/** Does something about alerts; done once the page shows it. */
import { useMutation, useQueryClient } from "@tanstack/react-query";

export function useAlertAction() {
  const queries = useQueryClient();
  return useMutation({
    mutationFn: (act: () => Promise<unknown>) => act(),
    onSettled: () => queries.invalidateQueries({ queryKey: ["alerts"] }),
  });
}

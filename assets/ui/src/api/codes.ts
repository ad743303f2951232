import { queryOptions } from "@tanstack/react-query";
import { call } from "./http";

/** The server's messages are in English, so English needs no titles. */
export const codeTitles = (language: string) =>
  queryOptions({
    queryKey: ["codes", language],
    queryFn: async ({ signal }): Promise<Record<string, string>> => {
      const codes = await call("GET", "/api/v1/codes", { signal, quiet: true });
      return Object.fromEntries(codes.map(({ code, title }) => [code, title]));
    },
    enabled: language !== "en",
    staleTime: Number.POSITIVE_INFINITY,
  });

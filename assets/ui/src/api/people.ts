/** People: contacts joined with their accounts, and one's own contact. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Of, Schemas } from "./types";

export type Person = Schemas["PersonLine"];
export type ContactDetails = Of<"ContactDetails", { subscriptions: Schemas["Subscriptions"] }>;
export type OwnContact = Of<"OwnContact", { details: ContactDetails }>;

export const people = () =>
  queryOptions({
    queryKey: ["contacts", "people"],
    queryFn: ({ signal }) => get("/api/v1/people", { signal }),
  });

export const ownContact = () =>
  queryOptions({
    queryKey: ["contacts", "own"],
    queryFn: ({ signal }): Promise<OwnContact> => get("/api/v1/session/contact", { signal }),
  });

export function setOwnContact(body: ContactDetails): Promise<void> {
  return call("PUT", "/api/v1/session/contact", { body });
}

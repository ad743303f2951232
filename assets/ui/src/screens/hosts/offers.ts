/** A service that was found on a host, with its pack. */
import type { FoundService } from "../../api/hosts";
import type { Pack } from "../../api/packs";

export interface Offer extends Omit<FoundService, "pack"> {
  pack: Pack;
}

export const keyOf = ({ pack, container }: Offer) => `${pack.name}/${container ?? ""}`;

export function titleOf({ pack, product, version, container }: Offer): string {
  if (container) return `${container} (${pack.title})`;
  return product && version ? `${product} ${version}` : pack.title;
}

export const fillOf = (values: Record<string, string>) =>
  Object.entries(values).map((pair) => pair.join("="));

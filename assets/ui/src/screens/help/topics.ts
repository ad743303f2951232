/** Pages of the manual, in the order of the README's table. `watchkeep manual` has the same list. */
export const topics = [
  "install",
  "cluster",
  "monitor",
  "thresholds",
  "see",
  "notify",
  "maintenance",
  "access",
  "hosts",
  "packs",
  "backup",
  "upgrade",
  "channel",
  "measure",
] as const;

export type Topic = (typeof topics)[number];

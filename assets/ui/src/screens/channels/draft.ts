/** A channel as its form holds it. */

/** The sending options of every channel. */
export interface Sending {
  send_resolved: boolean;
  timeout_seconds: string;
  /** Empty = the default of its kind. */
  daily_limit: string;
  /** Empty = the default for its age. */
  findings: string;
}

export interface Draft extends Sending {
  name: string;
  title: string;
  /** None = it is shared. */
  project: string;
  /** The fields specific to the channel's type. */
  [field: string]: string | string[] | boolean;
}

export const textOf = (draft: Draft, name: string) => {
  const value = draft[name];
  return typeof value === "string" ? value : "";
};

export const listOf = (draft: Draft, name: string) => {
  const value = draft[name];
  return Array.isArray(value) ? value : [];
};

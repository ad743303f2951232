/** Notices that somebody else saved an object while its form is open, and joins both changes. */
import { useState } from "react";
import type { Declared } from "../../api/changes";
import { type Difference, differences, merged } from "./merge";

interface Saved {
  labels?: object | undefined;
  spec: object;
  revision: string;
}

interface Newer {
  /** What saving would write: nothing that another changed is taken back unseen. */
  document: Declared;
  /** To be looked at before saving. */
  different: Difference[];
  /** They were looked at. */
  keep: () => void;
}

/** Before anybody had saved one. */
const nothing: Saved = { spec: {}, revision: "" };

export function useNewerVersion(existing: Saved | undefined, document: Declared): Newer {
  const [began] = useState(existing ?? nothing);
  const [start] = useState(document);
  const [seen, setSeen] = useState(existing?.revision);
  if (existing === undefined || existing.revision === began.revision) {
    return { document, different: [], keep: () => {} };
  }
  const versions = <Part extends object>(part: (of: { labels?: object; spec: unknown }) => Part) => ({
    began: part(began),
    there: part(existing),
    start: part(start),
    here: part(document),
  });
  const specs = versions(({ spec }) => spec as object);
  const labels = versions(({ labels = {} }) => labels as Record<string, string>);
  const different = [
    ...differences(specs),
    ...differences(labels).map((each) => ({ ...each, name: `labels.${each.name}` })),
  ];
  return {
    document: { ...document, labels: merged(labels), spec: merged(specs) },
    different: existing.revision === seen ? [] : different,
    keep: () => setSeen(existing.revision),
  };
}

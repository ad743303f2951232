/** Detects that somebody else saved an object while its form is open, and merges both changes. */
import { useState } from "react";
import type { Declared } from "../../api/changes";
import { type Difference, differences, merged } from "./merge";

interface Saved {
  labels?: object | undefined;
  spec: object;
  revision: string;
}

interface Newer {
  /** What saving would write; it never silently reverts the other person's changes. */
  document: Declared;
  /** To review before saving. */
  different: Difference[];
  /** Marks the differences as reviewed. */
  keep: () => void;
}

/** The state before the first save. */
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

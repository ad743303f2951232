/** Edits of notes are kept apart from the notes, so that saving keeps those written in the meantime. */
import type { StatusNote, StoredStatusPage } from "../../api/statusPages";
import { same } from "../../parts/form/merge";

/** The new texts by `keyOf`; null removes the note. */
export type NoteEdits = Record<string, string | null>;

export const keyOf = ({ at, text }: StatusNote) => `${Date.parse(at)} ${text}`;

const formFields = ({ spec }: StoredStatusPage) => [spec.title, spec.project, spec.logo, spec.groups];

/** The notes to save; `undefined` if saving the form would overwrite somebody else's change. */
export function mergeNotes(
  opened: StoredStatusPage,
  latest: StoredStatusPage,
  edits: NoteEdits,
): StatusNote[] | undefined {
  const notes = latest.spec.notes ?? [];
  const keys = notes.map(keyOf);
  if (!same(formFields(opened), formFields(latest))) return undefined;
  if (Object.keys(edits).some((key) => !keys.includes(key))) return undefined;
  return notes.flatMap((note) => {
    const text = edits[keyOf(note)];
    return text === null ? [] : [{ ...note, text: text ?? note.text }];
  });
}

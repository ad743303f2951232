/** The published notes of a page, to correct or remove. */
import { Group, Textarea } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { StatusNote } from "../../api/statusPages";
import { Fold } from "../../parts/Fold";
import { RemoveRow } from "../../parts/form/RowButtons";
import { absolute } from "../../parts/time";
import { keyOf, type NoteEdits } from "./noteEdits";

interface NoteFieldsProps {
  notes: StatusNote[];
  edits: NoteEdits;
  change: (edits: NoteEdits) => void;
}

export function NoteFields({ notes, edits, change }: NoteFieldsProps) {
  const { t, i18n } = useTranslation();
  const kept = notes.filter((note) => edits[keyOf(note)] !== null);
  if (kept.length === 0) return null;
  return (
    <Fold title={t("publish.notes")}>
      {kept.map((note) => {
        const key = keyOf(note);
        const text = edits[key] ?? note.text;
        const status = t(`publish.status.${note.status ?? "info"}`);
        const name = `${status} · ${absolute(Date.parse(note.at), i18n.language)}`;
        return (
          <Group key={key} gap="xs" wrap="nowrap">
            <Textarea
              label={name}
              flex={1}
              rows={2}
              maxLength={2000}
              value={text}
              error={text.trim() === "" && t("form.invalid.required")}
              onChange={({ currentTarget: { value } }) => change({ ...edits, [key]: value })}
            />
            <RemoveRow
              label={t("publish.remove", { name })}
              remove={() => change({ ...edits, [key]: null })}
            />
          </Group>
        );
      })}
    </Fold>
  );
}

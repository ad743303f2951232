/** A note on one of the status pages that show a monitor. */
import { Group, Radio, Select, Stack, Textarea } from "@mantine/core";
import type { FormEvent } from "react";
import { useTranslation } from "react-i18next";
import { addNote, noteStatuses, type StatusPageItem } from "../../api/statusPages";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { first } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";

export default function NoteDialog({ pages, close }: { pages: StatusPageItem[]; close: () => void }) {
  const { t } = useTranslation();
  const { save, busy, error } = useSave();
  const start = { page: pages[0]?.name ?? "", status: "investigating", text: "" };
  const { draft, set, field, settle } = useFields(start, ({ text }) => ({
    text: first([text.trim() !== "", "required"]),
  }));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const { page, ...note } = draft;
    if (settle()) void save(t("publish.note_saved"), () => addNote(page, note), close);
  };
  return (
    <Dialog opened title={t("monitors.write_note")} close={close} size={620}>
      <form onSubmit={submit} noValidate>
        <Stack gap="md">
          <Select
            label={t("kind.status-page")}
            data={pages.map(({ name, title }) => ({ value: name, label: title }))}
            value={draft.page}
            onChange={(page) => set({ page: page ?? draft.page })}
          />
          <Radio.Group
            label={t("publish.progress")}
            value={draft.status}
            onChange={(status) => set({ status })}
          >
            <Group mt="xs">
              {noteStatuses.map((status) => (
                <Radio key={status} value={status} label={t(`publish.status.${status}`)} />
              ))}
            </Group>
          </Radio.Group>
          <Textarea
            {...field("text", t("publish.note_help"))}
            label={t("publish.note")}
            rows={4}
            maxLength={2000}
            data-autofocus
            value={draft.text}
            onChange={({ currentTarget: { value } }) => set({ text: value })}
          />
          {error ? <ProblemBox error={error} /> : null}
          <FormButtons cancel={close} loading={busy}>
            {t("publish.publish")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

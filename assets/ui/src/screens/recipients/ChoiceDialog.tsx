/** Changes a choice, outside the form of its subject. */
import { Select, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import { type Choice, DEFAULT, recipientChoice } from "../../api/recipients";
import { useMayChange } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import ChoiceField from "./ChoiceField";
import { normalized } from "./receiver";

export interface ChoiceDialogProps {
  /** Without it, the dialog asks for a project. */
  subject?: string | undefined;
  /** A recipient to add to the stored ones. */
  add?: string;
  close: () => void;
}

export default function ChoiceDialog({ subject: given, add, close }: ChoiceDialogProps) {
  const { t } = useTranslation();
  const [selected, select] = useState<string | null>(null);
  const projects = useQuery({ ...objects("project"), enabled: !given }).data?.items ?? [];
  const offersDefault = useMayChange("settings") && add !== undefined;
  const subjects = [
    ...(offersDefault ? [{ value: DEFAULT, label: t("recipients.default") }] : []),
    ...projects.map((it) => ({ value: `project/${it.name}`, label: titleOf(it) })),
  ];
  const subject =
    given ?? selected ?? (offersDefault || subjects.length === 1 ? subjects[0]?.value : undefined);
  return (
    <Dialog opened title={t("recipients.title")} close={close} size={620}>
      {given ? null : (
        <Select
          label={t("recipients.subject")}
          data={subjects}
          value={subject ?? null}
          onChange={select}
          placeholder={t("form.choose")}
          nothingFoundMessage={t("form.nothing_found")}
          allowDeselect={false}
          searchable
          mb="md"
        />
      )}
      {subject ? <ChoiceForm key={subject} subject={subject} add={add} close={close} /> : null}
    </Dialog>
  );
}

function ChoiceForm({
  subject,
  add,
  close,
}: {
  subject: string;
  add: string | undefined;
  close: () => void;
}) {
  const { t } = useTranslation();
  const [edited, change] = useState<Choice>();
  const [saving, setSaving] = useState<Choice>();
  const stored = useQuery(recipientChoice(subject)).data?.choice;
  const choice =
    edited ?? (stored && add ? { ...stored, first: normalized([...stored.first, add]) } : undefined);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    // React would pass it on to a form from which the dialog was opened.
    event.stopPropagation();
    if (choice) setSaving(choice);
    else close();
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        <ChoiceField subject={subject} project="" edited={choice} change={change} />
        <FormButtons cancel={close} disabled={!stored} />
      </Stack>
      {saving ? (
        <ApplyDialog
          title={t("recipients.change")}
          documents={[{ subject, recipients: saving }]}
          said={t("recipients.saved")}
          close={() => setSaving(undefined)}
          done={close}
        />
      ) : null}
    </form>
  );
}

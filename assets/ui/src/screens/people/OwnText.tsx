/** A receiver's custom message template, previewed on alerts that were sent. */
import { Select, Stack, Text, Textarea } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { templatePreview } from "../../api/messages";
import { alert, receipts } from "../../api/queries";
import { useReadOnly } from "../../parts/form/ReadOnly";
import type { FieldProps } from "../../parts/form/useFields";
import { useProblemText } from "../../parts/problemText";
import style from "../../parts/ServiceResponse.module.css";
import { samplesOf } from "./samples";

/** The number of recent receipts searched, as in the list of receivers. */
const NEWEST = 500;
const EXAMPLE = "{{ annotations.summary }}\n{{ labels.instance }}";

interface OwnTextProps {
  /** The receiver's name, if it already exists. */
  receiver: string | undefined;
  value: string;
  change: (template: string) => void;
  field: FieldProps;
}

export function OwnText({ receiver, value, change, field }: OwnTextProps) {
  const { t } = useTranslation();
  // Previewing needs permission to change the receiver.
  const fixed = useReadOnly();
  return (
    <Stack gap="md">
      <Textarea
        {...field}
        label={t("people.receiver.template")}
        placeholder={EXAMPLE}
        value={value}
        onChange={(event) => change(event.currentTarget.value)}
        styles={{ input: { fontFamily: "var(--mantine-font-family-monospace)" } }}
        autosize
        minRows={3}
        maxRows={12}
      />
      {fixed || value.trim() === "" ? null : <Tried receiver={receiver} template={value} />}
    </Stack>
  );
}

/** The preview, debounced. */
function Tried({ receiver, template }: { receiver: string | undefined; template: string }) {
  const { t } = useTranslation();
  const [chosen, choose] = useState<string | null>(null);
  const [settled] = useDebouncedValue(template, 250);
  const sent = useQuery(receipts(NEWEST));
  const samples = samplesOf(sent.data?.items ?? [], receiver);
  const fingerprint = chosen ?? samples[0]?.fingerprint ?? "";
  const about = useQuery({ ...alert(fingerprint), enabled: fingerprint !== "", refetchInterval: false });
  const isKnown = fingerprint === "" ? !sent.isLoading : about.data !== undefined;
  const preview = useQuery({ ...templatePreview(settled, about.data), enabled: isKnown });
  const error = about.error ?? preview.error;
  const problem = useProblemText(error);
  const fault = preview.data?.error;
  const previewText = fault ? t("people.receiver.template_fails", { ...fault }) : preview.data?.text;
  return (
    <>
      <Select
        label={t("people.receiver.sample")}
        data={samples.map(({ fingerprint, name, labels }) => ({
          value: fingerprint,
          label: [name, labels.instance, labels.project].filter(Boolean).join(" · "),
        }))}
        placeholder={t("people.receiver.made_up")}
        value={fingerprint === "" ? null : fingerprint}
        onChange={choose}
        allowDeselect={false}
        searchable
        nothingFoundMessage={t("form.nothing_found")}
      />
      <div aria-busy={preview.isFetching}>
        <Text size="sm" fw={500}>
          {t("people.receiver.says")}
        </Text>
        <p className={style.said} role="status">
          {error ? problem : previewText}
        </p>
      </div>
    </>
  );
}

/** The sending options that all channels share. */
import { Checkbox, NativeSelect, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Fields } from "../../parts/form/useFields";
import type { Sending } from "./draft";

const FINDINGS = ["", "paths", "names", "none"] as const;

export function SendingFields<Draft extends Sending>({ fields }: { fields: Fields<Draft> }) {
  const { t } = useTranslation();
  const { draft, set, field } = fields;
  const put = (change: Partial<Sending>) => set(change as Partial<Draft>);
  return (
    <>
      <Checkbox
        label={t("channels.send_resolved")}
        checked={draft.send_resolved}
        onChange={(event) => put({ send_resolved: event.currentTarget.checked })}
      />
      <TextInput
        {...field("timeout_seconds", t("channels.timeout_help"))}
        label={t("channels.timeout")}
        value={draft.timeout_seconds}
        inputMode="numeric"
        w={240}
        onChange={({ currentTarget: { value } }) => put({ timeout_seconds: value.trim() })}
      />
      <TextInput
        {...field("daily_limit", t("channels.daily_limit_help"))}
        label={t("channels.daily_limit")}
        value={draft.daily_limit}
        inputMode="numeric"
        w={240}
        onChange={({ currentTarget: { value } }) => put({ daily_limit: value.trim() })}
      />
      <NativeSelect
        {...field("findings", t("channels.findings_help"))}
        label={t("channels.findings")}
        value={draft.findings}
        data={FINDINGS.map((value) => ({ value, label: t(`channels.finding_detail.${value || "default"}`) }))}
        onChange={({ currentTarget: { value } }) => put({ findings: value })}
      />
    </>
  );
}

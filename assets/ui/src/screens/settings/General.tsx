/** The settings of the cluster. Storage, shards, sign-in, the daily summary and reports have forms of their own. */
import { Autocomplete, Checkbox, Select, Stack, Textarea, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect } from "../../parts/form/inputs";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { zones } from "../../parts/zones";
import { settingsWith } from "../first/settings";
import { edited, type Field, groups, textOf } from "./fields";
import style from "./General.module.css";

const choices = {
  language: [
    { value: "en", label: "English" },
    { value: "zh", label: "中文" },
  ],
  method: [
    { value: "get", label: "GET" },
    { value: "post", label: "POST" },
  ],
};

export function General() {
  const { t } = useTranslation();
  const query = useQuery(objects("settings"));
  const stored = query.data?.items[0];
  const [edits, setEdits] = useState<Record<string, string>>({});
  const [saving, setSaving] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setSaving(true);
  };
  const finish = () => {
    setSaving(false);
    setEdits({});
  };
  return (
    <Page title={t("nav.general")} lead={t("settings.lead")}>
      <Stale query={query} title={t("list.failed")} />
      {query.isPending ? <Loading rows={8} /> : null}
      {query.data ? (
        <form onSubmit={submit} noValidate className={style.form}>
          <Stack gap="md">
            {(Object.keys(groups) as (keyof typeof groups)[]).map((group) => (
              <Card key={group} title={t(`settings.group.${group}`)}>
                <div className={style.fields}>
                  {groups[group].map((field) => (
                    <Input
                      key={field.key}
                      field={field}
                      value={edits[field.key] ?? textOf(stored?.spec, field)}
                      change={(text) => setEdits({ ...edits, [field.key]: text })}
                    />
                  ))}
                </div>
              </Card>
            ))}
            {Object.keys(edits).length > 0 ? (
              <div className={style.buttons}>
                <FormButtons cancel={finish} />
              </div>
            ) : null}
          </Stack>
        </form>
      ) : null}
      {saving ? (
        <ApplyDialog
          title={t("settings.change")}
          documents={[{ ...settingsWith(stored, {}), spec: edited(stored?.spec, edits) }]}
          // Undo does not bring back deleted metrics, or a portal that has lost its address.
          confirm={["prometheus.retention_time", "virtual_ip.address", "audit.days", "audit.records"].some(
            (key) => key in edits,
          )}
          said={t("settings.saved")}
          close={() => setSaving(false)}
          done={finish}
        />
      ) : null}
    </Page>
  );
}

function Input({ field, value, change }: { field: Field; value: string; change: (text: string) => void }) {
  const { t } = useTranslation();
  const { name, type, fallback = "" } = field;
  const [label, description] = [t(`settings.label.${name}`), t(`settings.help.${name}`)];
  const shared = { label, description, value, placeholder: fallback };
  switch (type) {
    case "switch":
      return (
        <Checkbox
          label={label}
          description={description}
          checked={(value || fallback) !== "false"}
          onChange={({ currentTarget }) => change(String(currentTarget.checked))}
        />
      );
    case "receiver":
    case "secret":
      return (
        <ObjectSelect
          kind={type}
          label={label}
          value={value}
          change={change}
          field={{ description }}
          optional
        />
      );
    case "language":
    case "method":
      return (
        <Select
          {...shared}
          value={value || null}
          data={choices[type]}
          onChange={(next) => change(next ?? "")}
        />
      );
    case "zone":
      return <Autocomplete {...shared} data={zones()} limit={20} onChange={change} />;
    case "lines":
      return <Textarea {...shared} rows={2} onChange={({ currentTarget }) => change(currentTarget.value)} />;
    default:
      return <TextInput {...shared} onChange={({ currentTarget }) => change(currentTarget.value)} />;
  }
}

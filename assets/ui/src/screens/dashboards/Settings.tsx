/** A dashboard's general settings, with its JSON for everything else. */
import { Button, Group, Select, Stack, TagsInput, Textarea, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Model } from "../../api/dashboards";
import { usualRanges } from "../../app/timeRange";
import { editable } from "../../parts/dashboard/edit";
import { list, text } from "../../parts/dashboard/json";
import { titleOfModel } from "../../parts/dashboard/parts";
import { timeOf } from "../../parts/dashboard/spans";
import { Fold } from "../../parts/Fold";
import { Panel as Drawer } from "../../parts/Panel";
import style from "./Editing.module.css";

interface SettingsProps {
  model: Model;
  save: (model: Model) => void;
  close: () => void;
}

export function Settings({ model, save, close }: SettingsProps) {
  const { t } = useTranslation();
  const [title, setTitle] = useState(titleOfModel(model));
  const [description, setDescription] = useState(text(model.description) ?? "");
  const [tags, setTags] = useState(list(model.tags).map(String));
  const { from = "" } = timeOf(model);
  const [range, setRange] = useState(from);
  /** Replaces all fields above. */
  const [json, setJson] = useState<string>();
  const [invalid, setInvalid] = useState(false);
  const isUsual = usualRanges.some((each) => `now-${each}` === range);

  const done = () => {
    if (json !== undefined) {
      const read = parsed(json);
      setInvalid(read === undefined);
      if (read === undefined) return;
      save(editable(read));
    } else {
      const time = range === from ? model.time : { from: range, to: "now" };
      save({ ...model, title, description: description || undefined, tags, time });
    }
    close();
  };
  return (
    <Drawer title={t("dashboards.settings.title")} close={close} size={720}>
      <Stack gap="md">
        <TextInput
          data-autofocus
          label={t("form.title")}
          value={title}
          onChange={(event) => setTitle(event.currentTarget.value)}
        />
        <TextInput
          label={t("dashboards.form.description")}
          value={description}
          onChange={(event) => setDescription(event.currentTarget.value)}
        />
        <TagsInput label={t("dashboards.settings.tags")} value={tags} onChange={setTags} acceptValueOnBlur />
        <Select
          label={t("dashboards.settings.time")}
          allowDeselect={false}
          data={[
            ...usualRanges.map((each) => ({ value: `now-${each}`, label: t(`graphs.range.${each}`) })),
            ...(isUsual ? [] : [{ value: range, label: range }]),
          ]}
          value={range}
          onChange={(next) => next && setRange(next)}
        />
        <Fold title={t("dashboards.settings.json")}>
          <Textarea
            className={style.json}
            aria-label={t("dashboards.settings.json")}
            description={t("dashboards.settings.json_help")}
            error={invalid ? t("dashboards.settings.json_wrong") : undefined}
            autosize
            minRows={10}
            maxRows={26}
            spellCheck={false}
            value={json ?? JSON.stringify(model, null, 2)}
            onChange={(event) => setJson(event.currentTarget.value)}
          />
        </Fold>
        <Group justify="flex-end">
          <Button variant="default" onClick={close}>
            {t("action.cancel")}
          </Button>
          <Button onClick={done}>{t("dashboards.form.done")}</Button>
        </Group>
      </Stack>
    </Drawer>
  );
}

function parsed(json: string): Model | undefined {
  try {
    const read: unknown = JSON.parse(json);
    return typeof read === "object" && read !== null && !Array.isArray(read) ? (read as Model) : undefined;
  } catch {
    return undefined;
  }
}

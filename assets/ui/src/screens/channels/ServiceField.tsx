/** One field of a channel's form, as the list of services describes it. */
import { Button, Checkbox, MultiSelect, Select, TagsInput, Textarea, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { languages } from "../../app/i18n";
import { Fold } from "../../parts/Fold";
import { ObjectsSelect } from "../../parts/form/inputs";
import { useReadOnly } from "../../parts/form/ReadOnly";
import type { Fields } from "../../parts/form/useFields";
import type { Way } from "../../parts/useReach";
import { startOf } from "./channel";
import { type Draft, listOf, textOf } from "./draft";
import type { Field } from "./fields";
import { SecretField } from "./SecretField";
import { templateWords } from "./services";

interface ServiceFieldProps {
  kind: Way;
  of: Field;
  fields: Fields<Draft>;
}

export function ServiceField({ kind, of, fields }: ServiceFieldProps) {
  const { t } = useTranslation();
  const { draft } = fields;
  if (of.when?.(draft) === false) return null;
  const input = <Input kind={kind} of={of} fields={fields} />;
  if (of.fold === undefined) return input;
  return (
    <Fold title={t(`channels.fold.${of.fold}`)} open={draft[of.name] !== startOf(of)}>
      {input}
    </Fold>
  );
}

function Input({ kind, of, fields }: ServiceFieldProps) {
  const { t } = useTranslation();
  const fixed = useReadOnly();
  const { draft, set, field } = fields;
  const label = t(`channels.label.${of.label}`);
  const props = field(of.name, of.help ? t(`channels.help.${of.help}`) : undefined);
  const [text, list] = [textOf(draft, of.name), listOf(draft, of.name)];
  const put = (value: string | string[] | boolean) => set({ [of.name]: value });
  switch (of.as) {
    case "secret":
      return (
        <SecretField
          label={label}
          project={draft.project}
          suggestion={`${draft.name || kind}-${of.name.replace("_secret", "")}`}
          value={text}
          change={put}
          field={props}
          required={of.required}
        />
      );
    case "check":
      return (
        <Checkbox
          id={props.id}
          label={label}
          description={props.description}
          checked={draft[of.name] === true}
          onChange={(event) => put(event.currentTarget.checked)}
        />
      );
    case "contacts":
      return <ObjectsSelect kind="contact" label={label} value={list} change={put} field={props} />;
    case "list":
      return (
        <TagsInput
          {...props}
          label={label}
          value={list}
          onChange={put}
          splitChars={[",", ";", " ", "\n"]}
          acceptValueOnBlur
        />
      );
    case "numbers":
      return (
        <TagsInput
          {...props}
          label={label}
          value={list}
          onChange={(numbers) => put(numbers.filter((text) => /^\d+$/.test(text)))}
          splitChars={[",", ";", " ", "\n"]}
          acceptValueOnBlur
        />
      );
    case "words":
      return (
        <MultiSelect
          {...props}
          label={label}
          data={templateWords.map((value) => ({ value, label: t(`channels.word.${value}`) }))}
          value={list}
          onChange={put}
          clearable
          clearButtonProps={{ "aria-label": t("action.clear") }}
        />
      );
    case "pairs":
      return (
        <TagsInput
          {...props}
          label={label}
          placeholder={list.length === 0 ? t(`channels.example.${of.example}`) : ""}
          value={list}
          onChange={(pairs) => put(pairs.filter((line) => /^[\w-]+\s*:/.test(line)))}
          splitChars={["\n"]}
          acceptValueOnBlur
        />
      );
    case "language":
      return (
        <Select
          {...props}
          label={label}
          data={Object.entries(languages).map(([value, label]) => ({ value, label }))}
          value={text}
          onChange={(value) => put(value ?? "en")}
          allowDeselect={false}
          w={240}
        />
      );
    case "choice":
      return (
        <Select
          {...props}
          label={label}
          data={of.choices.map((value) => ({ value, label: t(`channels.choice.${value}`) }))}
          value={text}
          onChange={(value) => set({ [of.name]: value ?? of.start, ...of.along?.(value ?? of.start, draft) })}
          allowDeselect={false}
        />
      );
    case "long":
      return (
        <>
          <Textarea
            {...props}
            label={label}
            value={text}
            onChange={({ currentTarget: { value } }) => put(value)}
            styles={{ input: { fontFamily: "var(--mantine-font-family-monospace)" } }}
            autosize
            minRows={3}
            maxRows={12}
          />
          {of.example && text.trim() === "" && !fixed ? (
            <Button size="compact-sm" variant="subtle" mt={4} onClick={() => set({ ...of.example })}>
              {t("channels.use_example")}
            </Button>
          ) : null}
        </>
      );
    case "text":
    case "answer":
    case "number":
      return (
        <TextInput
          {...props}
          label={label}
          value={text}
          inputMode={of.as === "number" ? "numeric" : undefined}
          autoComplete="off"
          onChange={({ currentTarget: { value } }) => put(of.as === "number" ? value.trim() : value)}
          withAsterisk={of.required}
        />
      );
  }
}

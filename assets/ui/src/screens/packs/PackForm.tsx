/** The form of a pack; before anything is declared it shows what that would be. */
import { Alert, Checkbox, PasswordInput, Select, Stack, TagsInput, Textarea, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { foreseeService, monitor, type Pack, type PackField } from "../../api/packs";
import { known } from "../../app/i18n";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Fold } from "../../parts/Fold";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect, ObjectsSelect } from "../../parts/form/inputs";
import { type Fields, useFields } from "../../parts/form/useFields";
import { type Draft, draftOf, faultsOf, filledOf, type Given, listOf, textOf } from "./draft";

interface PackFormProps {
  pack: Pack;
  given: Given;
  close: () => void;
}

export function PackForm({ pack, given, close }: PackFormProps) {
  const { t, i18n } = useTranslation();
  const language = known(i18n.language);
  const fields = useFields<Draft>(draftOf(pack, given), (draft) => faultsOf(pack, draft));
  const { draft, set, field, settle } = fields;
  const [asked, setAsked] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (settle()) setAsked(true);
  };
  const filled = () => filledOf(pack, draft);
  const inputs = (advanced: boolean) =>
    pack.fields
      .filter((of) => Boolean(of.advanced) === advanced)
      .map((of) => <Input key={of.name} of={of} fields={fields} />);
  const name = (
    <TextInput
      {...field("name", pack.needs_name ? undefined : t("packs.name_help"))}
      label={t("packs.name")}
      withAsterisk={Boolean(pack.needs_name)}
      value={textOf(draft, "name")}
      onChange={({ currentTarget: { value } }) => set({ name: value.trim() })}
    />
  );
  if (pack.single && pack.services.length > 0) {
    return (
      <Alert variant="outline" role="status">
        {t("packs.single")}
      </Alert>
    );
  }
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {pack.program_missing ? (
          <Alert color="yellow" variant="outline" role="status">
            {t("packs.program_missing", { program: pack.program ?? "" })}
          </Alert>
        ) : null}
        {pack.needs_name ? name : null}
        {inputs(false)}
        {pack.single || pack.needs_name ? null : name}
        {pack.fields.some(({ advanced }) => advanced) ? (
          <Fold title={t("packs.advanced")}>
            <Stack gap="md">{inputs(true)}</Stack>
          </Fold>
        ) : null}
        <FormButtons cancel={close} />
      </Stack>
      {asked ? (
        <ApplyDialog
          title={t("packs.monitor_title", { pack: pack.title })}
          // Only names what is asked about: the plan comes from the server.
          documents={[{ kind: "pack", name: pack.name, delete: true }]}
          foresee={() => foreseeService(pack.name, filled(), language)}
          write={(why) => monitor(pack.name, filled(), language, why)}
          said={t("packs.monitored", { pack: pack.title })}
          close={() => setAsked(false)}
          done={close}
        />
      ) : null}
    </form>
  );
}

function Input({ of, fields: { draft, set, field } }: { of: PackField; fields: Fields<Draft> }) {
  const { t } = useTranslation();
  const { name, title: label, type, choices, optional } = of;
  const common = field(name, of.help);
  const change = (value: string | string[]) => set({ [name]: value });
  const text = textOf(draft, name);
  switch (type) {
    case "hosts":
      return (
        <ObjectsSelect
          kind="host"
          label={label}
          value={listOf(draft, name)}
          change={change}
          field={common}
          required={!optional}
        />
      );
    case "project":
      return (
        <ObjectSelect
          kind="project"
          label={label}
          value={text}
          change={change}
          field={common}
          optional={optional}
        />
      );
    case "list":
    case "words":
      return (
        <TagsInput
          {...common}
          label={label}
          value={listOf(draft, name)}
          onChange={change}
          splitChars={[",", " ", "\n", "\t"]}
          acceptValueOnBlur
          withAsterisk={!optional}
        />
      );
    case "secret":
      return (
        <PasswordInput
          {...common}
          label={label}
          value={text}
          onChange={({ currentTarget: { value } }) => change(value)}
          autoComplete="new-password"
          visibilityToggleButtonProps={{ "aria-label": t("form.show_password") }}
          withAsterisk={!optional}
        />
      );
    case "lines":
    case "headers":
      return (
        <Textarea
          {...common}
          label={label}
          value={text}
          onChange={({ currentTarget: { value } }) => change(value)}
          rows={3}
          spellCheck={false}
        />
      );
    case "flag":
      return (
        <Checkbox
          label={label}
          checked={text === "true"}
          onChange={({ currentTarget: { checked } }) => change(String(checked))}
        />
      );
    case "text":
      return choices.length > 0 ? (
        <Select
          {...common}
          label={label}
          data={choices}
          value={text === "" ? null : text}
          onChange={(value) => change(value ?? "")}
          allowDeselect={optional}
          withAsterisk={!optional}
        />
      ) : (
        <TextInput
          {...common}
          label={label}
          value={text}
          onChange={({ currentTarget: { value } }) => change(value)}
          spellCheck={false}
          withAsterisk={!optional}
        />
      );
  }
}

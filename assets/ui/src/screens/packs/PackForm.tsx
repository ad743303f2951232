/** The form of a pack; before anything is declared it shows what that would be. */
import {
  Alert,
  Button,
  Checkbox,
  PasswordInput,
  Select,
  Stack,
  TagsInput,
  Textarea,
  TextInput,
} from "@mantine/core";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type FormEvent, Fragment, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import {
  editService,
  type Filled,
  foreseeEdit,
  foreseeService,
  monitor,
  type Pack,
  type PackField,
  type ServiceForm,
  tryLogin,
} from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayChange, useMayChangeShared } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Fold } from "../../parts/Fold";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect, ObjectsSelect } from "../../parts/form/inputs";
import { MoveWarning } from "../../parts/form/MoveWarning";
import { type Fields, useFields } from "../../parts/form/useFields";
import { ProblemBox } from "../../parts/Problem";
import { useWhoGets } from "../recipients/lazy";
import {
  changeOf,
  type Draft,
  draftOf,
  faultsOf,
  filledOf,
  type Given,
  listOf,
  splitAtCommas,
  storedDraftOf,
  textOf,
} from "./draft";
import { Logins, PlaceChoice } from "./PlaceChoice";
import { hostsField, isCentral, placed, startsNewHistory } from "./place";
import { WebsiteTrial } from "./WebsiteTrial";

interface PackFormProps {
  pack: Pack;
  given?: Given;
  /** The values that a new service starts with. */
  template?: ServiceForm;
  /** The service to edit. */
  stored?: ServiceForm & { service: string };
  close: () => void;
}

function reveal(element: HTMLElement | null) {
  element?.scrollIntoView({ block: "center" });
}

export function PackForm({ pack, given, template, stored, close }: PackFormProps) {
  const { t, i18n } = useTranslation();
  const language = known(i18n.language);
  const initial = stored ?? template;
  const [start] = useState(() => (initial ? storedDraftOf(pack, initial) : draftOf(pack, given)));
  const hasDefaultProject = useMayChangeShared("target") && !stored;
  const mayUseHosts = useMayChange("exporter");
  const hasProjects = Boolean(useQuery(objects("project")).data?.total);
  const sealed = stored?.sealed ?? [];
  const defaulted = pack.fields
    .filter(({ type }) => type === "project" && hasDefaultProject)
    .map(({ name }) => name);
  const hosts = useQuery({ ...objects("host"), enabled: Boolean(pack.central) && mayUseHosts }).data?.items;
  const typed = useFields<Draft>(start, (draft) =>
    faultsOf(pack, placed(pack, draft, hosts), stored ? ["name", ...sealed] : defaulted),
  );
  const fields = { ...typed, draft: placed(pack, typed.draft, hosts) };
  const { draft, set, field, settle } = fields;
  const own = pack.services.find((it) => it.name === stored?.service)?.objects;
  const projectField = pack.fields.find(({ type }) => type === "project");
  const who = useWhoGets(
    own?.find((it) => /^(target|exporter|job)\//.test(it)) ?? "target",
    projectField
      ? textOf(draft, projectField.name) || (hasDefaultProject && !projectField.optional ? "default" : "")
      : "",
  );
  const [removed, setRemoved] = useState<readonly string[]>([]);
  const [saving, setSaving] = useState(false);
  const filled = stored ? changeOf(pack, start, draft, removed) : filledOf(pack, draft);
  const trial = useMutation({
    mutationFn: (form: Filled) => tryLogin(pack.name, stored?.service, form),
    gcTime: 0,
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change of the form outdates the result
  useEffect(trial.reset, [JSON.stringify(filled)]);
  const logins = trial.data?.some(({ finding }) => finding !== "up") ? trial.data : undefined;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!settle()) return;
    if (isCentral(pack, draft) && Object.keys({ ...filled.values, ...filled.secrets }).length > 0) {
      trial.mutate(filled, { onSuccess: (all) => setSaving(all.every(({ finding }) => finding === "up")) });
    } else {
      setSaving(true);
    }
  };
  const inputs = (shown: PackField[]) =>
    shown.map((of) => (
      <Fragment key={of.name}>
        {defaulted.includes(of.name) && !hasProjects ? null : (
          <Input
            of={of}
            fields={fields}
            isSealed={sealed.includes(of.name)}
            hasDefault={defaulted.includes(of.name)}
          />
        )}
        {sealed.includes(of.name) && of.type === "secret" && of.optional ? (
          <Checkbox
            label={t("packs.remove_secret", { field: of.title })}
            checked={removed.includes(of.name)}
            onChange={({ currentTarget: { checked } }) =>
              setRemoved(checked ? [...removed, of.name] : removed.filter((it) => it !== of.name))
            }
          />
        ) : null}
      </Fragment>
    ));
  const name = (
    <TextInput
      {...field("name", pack.needs_name ? undefined : t("packs.name_help"))}
      label={t("form.name")}
      withAsterisk={Boolean(pack.needs_name) && !stored}
      placeholder={pack.needs_name ? stored?.service : undefined}
      value={textOf(draft, "name")}
      onChange={({ currentTarget: { value } }) => set({ name: value })}
    />
  );
  if (pack.single && pack.services.length > 0) {
    return (
      <Alert variant="outline" role="status">
        {t("packs.single")}
      </Alert>
    );
  }
  const machines = pack.central ? hostsField(pack) : undefined;
  const ordinary = pack.fields.filter((it) => !machines || (it !== machines && it.name !== "central"));
  const advanced = ordinary.filter((it) => it.advanced && (it.type !== "hosts" || mayUseHosts));
  const [lead, ...rest] = ordinary.filter((it) => !it.advanced);
  const title =
    textOf(draft, "name").trim() ||
    (lead?.type === "list" ? listOf(draft, lead.name).join(", ") : "") ||
    pack.title;
  const isMoved = stored !== undefined && startsNewHistory(pack, start, draft);
  const newHistory = isMoved ? (
    <Alert color="yellow" variant="outline" role="status">
      {t("packs.moved")}
    </Alert>
  ) : null;
  const isTriedByNode = pack.name === "http" && sealed.length === 0 && listOf(draft, "hosts").length === 0;
  const body = { ...filled, recipients: who.choice };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {pack.program_missing ? (
          <Alert color="yellow" variant="outline" role="status">
            {t("packs.program_missing", { program: pack.program ?? "" })}
          </Alert>
        ) : null}
        {pack.needs_name ? name : null}
        {inputs(lead ? [lead] : [])}
        {pack.single || pack.needs_name ? null : name}
        {inputs(rest)}
        {machines ? (
          <PlaceChoice pack={pack} draft={draft} set={set}>
            {inputs([{ ...machines, optional: false }])}
          </PlaceChoice>
        ) : null}
        {pack.single ? null : who.field}
        {advanced.length > 0 ? (
          <Fold
            title={t("form.more")}
            open={
              stored !== undefined &&
              advanced.some(
                (it) => ![it.default, "false"].includes(textOf(start, it.name)) || sealed.includes(it.name),
              )
            }
          >
            <Stack gap="md">{inputs(advanced)}</Stack>
          </Fold>
        ) : null}
        <MoveWarning project={projectField ? textOf(draft, projectField.name) : ""} otherwise={newHistory} />
        {isTriedByNode ? <WebsiteTrial draft={draft} set={set} /> : null}
        {logins || trial.error ? (
          <Stack gap="md" ref={reveal}>
            {logins ? <Logins logins={logins} /> : <ProblemBox error={trial.error} />}
            <Button variant="default" onClick={() => setSaving(true)}>
              {t("packs.save_anyway")}
            </Button>
          </Stack>
        ) : null}
        <FormButtons cancel={close} loading={trial.isPending} />
      </Stack>
      {saving ? (
        <ApplyDialog
          title={t(stored ? "form.save_title" : "packs.monitor_title", { object: title })}
          // Only a key for the plan, which comes from the server.
          documents={[{ kind: "pack", name: pack.name, delete: true }]}
          foresee={() =>
            stored
              ? foreseeEdit(pack.name, stored.service, body, language)
              : foreseeService(pack.name, body, language)
          }
          write={(why) =>
            stored
              ? editService(pack.name, stored.service, body, language, why)
              : monitor(pack.name, body, language, why)
          }
          said={t(stored ? "form.saved" : "packs.monitored", { object: title })}
          close={() => setSaving(false)}
          done={close}
        />
      ) : null}
    </form>
  );
}

interface InputProps {
  of: PackField;
  fields: Fields<Draft>;
  /** Its value is in a secret. */
  isSealed: boolean;
  hasDefault: boolean;
}

function Input({ of, fields: { draft, set, field }, isSealed, hasDefault }: InputProps) {
  const { t } = useTranslation();
  const { name, title: label, type, choices } = of;
  const optional = of.optional || isSealed || hasDefault;
  const common = field(name, isSealed ? t("packs.sealed") : of.help);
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
          {...(hasDefault && !of.optional ? { placeholder: t("packs.default_project") } : {})}
        />
      );
    case "list":
    case "words":
      return (
        <TagsInput
          {...common}
          label={label}
          value={listOf(draft, name)}
          onChange={(tags) => change(tags.flatMap(splitAtCommas))}
          splitChars={[" ", "\n", "\t"]}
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
          placeholder={name === "address" ? of.default.replace("127.0.0.1", "server.example.com") : undefined}
          spellCheck={false}
          withAsterisk={!optional}
        />
      );
  }
}

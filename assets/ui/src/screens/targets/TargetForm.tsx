/** The fields of a target. */
import { Alert, Autocomplete, Select, Stack, TagsInput, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Change, Done } from "../../api/changes";
import { plan } from "../../api/changes";
import { objects } from "../../api/objects";
import { scrapeJobs } from "../../api/queries";
import type { Plan } from "../../api/types";
import { useMayChange, useMayChangeShared, useMayEverywhere } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { MoveWarning } from "../../parts/form/MoveWarning";
import { ProblemBox } from "../../parts/Problem";
import { useWhoGets } from "../recipients/lazy";
import {
  type Draft,
  defaultJob,
  defaultProject,
  documentsOf,
  type Field,
  faultsOf,
  nameFor,
  withAddresses,
} from "./draft";
import { EndpointAccess } from "./EndpointAccess";

/** An error takes the place of the help: a click on a button must not miss because a line appeared. */
const ORDER: ("label" | "description" | "error" | "input")[] = ["label", "description", "error", "input"];

interface Words {
  description?: string;
  error?: string;
}

interface TargetFormProps {
  start: Draft;
  /** Editing: the name stays. */
  fixedName?: boolean;
  write: (documents: Change[], why: string) => Promise<Done>;
  said: (name: string) => string;
  done: (name: string) => void;
  cancel: () => void;
}

/** The draft, its errors and each field's props. */
function useTarget(start: Draft, fixedName: boolean) {
  const { t } = useTranslation();
  const [allJobs, allProjects] = [useQuery(scrapeJobs()).data, useQuery(objects("project")).data];
  const jobs = (allJobs?.items ?? []).map((job) => job.name);
  const known = (allProjects?.items ?? []).map((project) => project.name);
  const [typed, setDraft] = useState(start);
  const [chosen, setChosen] = useState<ReadonlySet<"job" | "project">>(new Set());
  const [left, setLeft] = useState<ReadonlySet<Field>>(new Set());

  const orDefault = (field: "job" | "project", value: string) =>
    typed[field] === "" && !chosen.has(field) ? value : typed[field];
  const project = orDefault("project", defaultProject(known, allProjects !== undefined));
  // A confined user cannot see which names other projects have taken.
  const prefix = useMayChangeShared("target") ? "" : project;
  const name = nameFor(typed.title) || nameFor(typed.addresses[0] ?? "");
  const draft = {
    ...typed,
    name: fixedName ? typed.name : name && nameFor(`${prefix} ${name}`),
    job: orDefault("job", allJobs ? defaultJob(typed.addresses[0]) : ""),
    project,
  };
  const faults = faultsOf(draft);
  const mayAddProject = useMayChange("project") || known.length === 0;
  if (!mayAddProject && !known.includes(project)) faults.project ??= "project";
  const set = (change: Partial<Draft>) => setDraft((before) => ({ ...before, ...change }));
  return {
    draft,
    faults,
    known: { jobs, projects: known },
    set,
    choose: (field: "job" | "project", value: string) => {
      setChosen((before) => new Set([...before, field]));
      set({ [field]: value });
    },
    setLeft,
    leave: (field: Field) => setLeft((before) => new Set([...before, field])),
    words: (field: Field, help: string): Words => {
      const fault = left.has(field) ? faults[field] : undefined;
      return fault === undefined ? { description: help } : { error: t(`targets.invalid.${fault}`) };
    },
  };
}

export function TargetForm({ start, fixedName = false, write, said, done, cancel }: TargetFormProps) {
  const { t } = useTranslation();
  const target = useTarget(start, fixedName);
  const { draft, faults, known, set, choose, leave, words } = target;
  const who = useWhoGets(
    fixedName ? `target/${start.name}` : "target",
    known.projects.includes(draft.project) ? draft.project : "",
  );
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const [taken, setTaken] = useState(false);
  const [change, setChange] = useState<{ plan: Plan; documents: Change[]; name: string } | null>(null);
  const form = useRef<HTMLFormElement>(null);

  const check = async (event: FormEvent) => {
    event.preventDefault();
    const bad = Object.keys(faults) as Field[];
    if (bad.length > 0) {
      target.setLeft(new Set(bad));
      const first = (["addresses", "password", "job", "project", "name", "labels"] as const).find(
        (field) => faults[field],
      );
      form.current?.querySelector<HTMLInputElement>(`#target-${first}`)?.focus();
      return;
    }
    setBusy(true);
    setError(null);
    try {
      const documents = [...documentsOf(draft, known), ...who.along({ kind: "target", name: draft.name })];
      const planned = await plan(documents);
      // The form has put the password into the address itself, for the server to take it out.
      planned.warnings = planned.warnings.filter((it) => !it.endsWith("(WK-1062)"));
      // A new target must not overwrite an existing one of its name.
      const exists =
        !fixedName && planned.changes.some(({ kind, action }) => kind === "target" && action !== "create");
      setTaken(exists);
      if (!exists) setChange({ plan: planned, documents, name: draft.name });
    } catch (problem) {
      setError(problem);
    } finally {
      setBusy(false);
    }
  };

  return (
    <form ref={form} onSubmit={(event) => void check(event)} noValidate>
      <Stack gap="md">
        {error === null ? null : <ProblemBox error={error} title={t("targets.check_failed")} />}
        {taken ? (
          <Alert color="red" variant="outline" role="alert">
            {t("targets.taken")}
          </Alert>
        ) : null}
        <TagsInput
          id="target-addresses"
          label={t("targets.form.addresses")}
          {...words(
            "addresses",
            t(draft.isProbed ? "targets.form.probed_help" : "targets.form.addresses_help"),
          )}
          inputWrapperOrder={ORDER}
          placeholder={draft.addresses.length === 0 ? t("targets.form.addresses_example") : ""}
          splitChars={[",", " ", "\n", "\t", ";"]}
          value={draft.addresses}
          onChange={(texts) => set(draft.isProbed ? { addresses: texts } : withAddresses(draft, texts))}
          onBlur={() => leave("addresses")}
          acceptValueOnBlur
          data-autofocus
          withAsterisk
        />
        {draft.isProbed ? null : (
          <EndpointAccess draft={draft} set={set} error={words("password", "").error} />
        )}
        <TextInput
          id="target-name"
          label={t("form.name")}
          description={t("targets.form.name_help")}
          value={draft.title}
          placeholder={draft.name}
          onChange={({ currentTarget: { value } }) => set({ title: value })}
        />
        <Choice
          name="job"
          label={t("targets.form.job")}
          words={words("job", t("targets.form.job_help"))}
          fresh={t("targets.form.job_new")}
          value={draft.job}
          known={known.jobs}
          change={(job) => choose("job", job)}
          leave={() => leave("job")}
        />
        <Choice
          name="project"
          label={t("dimension.project")}
          words={words("project", t("targets.form.project_help"))}
          fresh={t("targets.form.project_new")}
          value={draft.project}
          known={known.projects}
          change={(project) => choose("project", project)}
          leave={() => leave("project")}
        />
        <MoveWarning project={draft.project} />
        <TagsInput
          id="target-labels"
          label={t("targets.form.labels")}
          {...words("labels", t("targets.form.labels_help"))}
          inputWrapperOrder={ORDER}
          placeholder={draft.labels.length === 0 ? t("targets.form.labels_example") : ""}
          splitChars={[",", "\n", "\t"]}
          value={draft.labels}
          onChange={(labels) => set({ labels })}
          onBlur={() => leave("labels")}
          acceptValueOnBlur
        />
        {who.field}
        <ShardChoice value={draft.shard} change={(shard) => set({ shard })} />
        <FormButtons cancel={cancel} loading={busy} />
      </Stack>
      {change ? (
        <ApplyDialog
          title={t("form.save_title", { object: draft.title || change.name })}
          documents={change.documents}
          foresee={async () => change.plan}
          write={(why) => write(change.documents, why)}
          said={said(draft.title || change.name)}
          close={() => setChange(null)}
          done={() => done(change.name)}
        />
      ) : null}
    </form>
  );
}

interface ShardChoiceProps {
  value: string | undefined;
  change: (shard: string | undefined) => void;
}

/** Shown only with several shards. */
function ShardChoice({ value, change }: ShardChoiceProps) {
  const { t } = useTranslation();
  const settings = useQuery({ ...objects("settings"), enabled: useMayEverywhere("viewer") }).data?.items[0];
  const spec = settings?.spec;
  const count = Math.max(spec?.prometheus?.shards ?? 1, Number(value ?? 0) + 1);
  if (count < 2 && value === undefined) return null;
  return (
    <Select
      label={t("targets.form.shard")}
      description={t("targets.form.shard_help")}
      placeholder={t("targets.form.shard_any")}
      data={Array.from({ length: count }, (_, shard) => String(shard))}
      value={value ?? null}
      clearable
      clearButtonProps={{ "aria-label": t("targets.form.shard_any") }}
      onChange={(shard) => change(shard ?? undefined)}
    />
  );
}

interface ChoiceProps {
  name: Field;
  label: string;
  words: Words;
  /** Shown when the value does not exist yet. */
  fresh: string;
  value: string;
  known: string[];
  change: (value: string) => void;
  leave: () => void;
}

/** Selects an existing value or a new one, which is marked as new. */
function Choice({ name, label, words, fresh, value, known, change, leave }: ChoiceProps) {
  const mayAdd = useMayChange("project") || name === "job";
  const isNew = mayAdd && value !== "" && words.error === undefined && !known.includes(value);
  return (
    <div>
      <Autocomplete
        id={`target-${name}`}
        label={label}
        {...words}
        inputWrapperOrder={ORDER}
        data={known}
        value={value}
        onChange={change}
        onBlur={leave}
        withAsterisk
      />
      {isNew ? (
        <Alert variant="light" color="blue" py={6} mt={6}>
          {fresh}
        </Alert>
      ) : null}
    </div>
  );
}

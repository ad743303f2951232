/** The forms of a project and of a department. */
import { lazy } from "react";
import { useTranslation } from "react-i18next";
import type { Objects } from "../../api/objects";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { Fold } from "../../parts/Fold";
import { AddInline } from "../../parts/form/AddInline";
import { Editor, type Named } from "../../parts/form/Editor";
import { ObjectSelect } from "../../parts/form/inputs";
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import { first } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import { useFields } from "../../parts/form/useFields";
import { useWhoGets } from "../recipients/lazy";

const TeamForm = lazy(async () => {
  const [module] = await Promise.all([import("../people/TeamForm"), texts("people")]);
  return { default: module.TeamForm };
});

type Close = (name?: string) => void;

/** Without `name`, for a new one. */
export default function OwnershipPanel({
  kind,
  name,
  close,
}: {
  kind: "project" | "department";
  name?: string | undefined;
  close: Close;
}) {
  const { t } = useTranslation();
  return kind === "project" ? (
    <ObjectPanel kind={kind} name={name} title={t("projects.form.new")} close={() => close(name)}>
      {(existing) => <ProjectForm existing={existing} close={close} />}
    </ObjectPanel>
  ) : (
    <ObjectPanel kind={kind} name={name} title={t("projects.form.new_department")} close={() => close(name)}>
      {(existing) => <DepartmentForm existing={existing} close={close} />}
    </ObjectPanel>
  );
}

/** These forms have only texts, and leave out those that are empty. */
function useTexts<Field extends string>(
  kind: "project" | "department" | "contact",
  names: readonly Field[],
  existing: Objects["project" | "department"] | undefined,
) {
  const stored: Record<string, string | null | undefined> = { ...existing?.spec };
  const start = Object.fromEntries(["title", ...names].map((name) => [name, stored[name] ?? ""]));
  type Draft = Named & Record<Field, string>;
  const fields = useFields(
    { ...start, name: existing?.name ?? "" } as Draft,
    ({ name }) => ({ name: first([name !== "", "required"]) }) as never,
  );
  const { name, ...values } = fields.draft;
  const filled = Object.entries<string>(values).flatMap(([key, text]) =>
    text.trim() ? [[key, text.trim()]] : [],
  );
  return {
    fields,
    document: { kind, name, labels: existing?.labels ?? {}, spec: Object.fromEntries(filled) },
  };
}

function ProjectForm({ existing, close }: { existing: Objects["project"] | undefined; close: Close }) {
  const { t } = useTranslation();
  const { fields, document } = useTexts(
    "project",
    ["department", "owner", "team", "environment", "system", "module"],
    existing,
  );
  const { draft, set, field } = fields;
  const who = useWhoGets(existing ? `project/${existing.name}` : "project", "");
  const [mayAddDepartment, mayAddTeam] = [useMayChange("department"), useMayChange("team")];
  return (
    <Editor
      kind="project"
      existing={existing}
      fields={fields}
      document={document}
      along={who.along}
      close={close}
    >
      <ObjectSelect
        kind="department"
        label={t("dimension.department")}
        value={draft.department}
        change={(department) => set({ department })}
        optional
      />
      {mayAddDepartment ? (
        <AddInline
          text={t("projects.form.new_department")}
          added={(department) => set({ department })}
          form={(done) => <DepartmentForm existing={undefined} close={done} />}
        />
      ) : null}
      <ObjectSelect
        kind="team"
        label={t("projects.team")}
        value={draft.team}
        change={(team) => set({ team })}
        field={field("team", t("projects.form.team_help"))}
        optional
      />
      {mayAddTeam ? (
        <AddInline
          text={t("projects.form.new_team")}
          added={(team) => set({ team })}
          form={(done) => <TeamForm existing={undefined} close={done} />}
        />
      ) : null}
      <OwnerSelect value={draft.owner} change={(owner) => set({ owner })} />
      {who.field}
      <Fold title={t("form.more")} open={Boolean(draft.environment || draft.system || draft.module)}>
        <TextField
          fields={fields}
          name="environment"
          label={t("dimension.environment")}
          help={t("projects.form.label_help")}
        />
        <TextField fields={fields} name="system" label={t("projects.form.system")} />
        <TextField fields={fields} name="module" label={t("projects.form.module")} />
      </Fold>
    </Editor>
  );
}

function DepartmentForm({ existing, close }: { existing: Objects["department"] | undefined; close: Close }) {
  const { fields, document } = useTexts("department", ["owner"], existing);
  return (
    <Editor kind="department" existing={existing} fields={fields} document={document} close={close}>
      <OwnerSelect value={fields.draft.owner} change={(owner) => fields.set({ owner })} />
    </Editor>
  );
}

function OwnerSelect({ value, change }: { value: string; change: (owner: string) => void }) {
  const { t } = useTranslation();
  const mayAdd = useMayChange("contact");
  const form = (done: Close) => <OwnerForm close={done} />;
  return (
    <>
      <ObjectSelect kind="contact" label={t("dimension.owner")} value={value} change={change} optional />
      {mayAdd ? <AddInline text={t("projects.form.new_person")} added={change} form={form} /> : null}
    </>
  );
}

function OwnerForm({ close }: { close: Close }) {
  const { t } = useTranslation();
  const { fields, document } = useTexts("contact", ["mail"], undefined);
  return (
    <Editor kind="contact" existing={undefined} fields={fields} document={document} close={close}>
      <TextField fields={fields} name="mail" label={t("reach.mail")} />
    </Editor>
  );
}

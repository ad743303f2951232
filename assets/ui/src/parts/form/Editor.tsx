/**
 * The form of one declared object: its name, its own fields, and the buttons that save and delete it.
 */
import { Button, Group, Stack, Text, TextInput } from "@mantine/core";
import { IconTrash } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { apply, type Change, create, type Declared, remove, replace } from "../../api/changes";
import { type ObjectKind, type Objects, objects, plurals, titleOf } from "../../api/objects";
import { useMayChange, useMayChangeThis } from "../../app/session";
import { ApplyDialog } from "../ApplyDialog";
import { useKindWords } from "../kindWords";
import { ReadOnly } from "./ReadOnly";
import { idOf } from "./rules";
import { useEditConflict } from "./useEditConflict";
import type { Fields } from "./useFields";

export interface Named {
  name: string;
  title: string;
}

interface EditorProps<Kind extends ObjectKind, Draft extends Named> {
  kind: Kind;
  /** The object being edited; `undefined` creates one. */
  existing: Objects[Kind] | undefined;
  fields: Fields<Draft>;
  document: Declared;
  /** Further items of the same change. */
  along?: ((document: Declared) => Change[]) | undefined;
  /** Receives the saved object's name, or nothing after a delete. */
  close: (name?: string) => void;
  /** Shown below the fields: the effect of the change. */
  preview?: ReactNode;
  children: ReactNode;
}

export function Editor<Kind extends ObjectKind, Draft extends Named>(props: EditorProps<Kind, Draft>) {
  const { kind, existing, fields, close, preview, children } = props;
  const { t } = useTranslation();
  const { document, notice, decided } = useEditConflict(existing, props.document);
  const [dialog, setDialog] = useState<"save" | "delete" | null>(null);
  // Permission depends on the saved object, or on the draft of a new one, whose owner may still change.
  const mayThis = useMayChangeThis(kind, existing?.spec);
  const mayNew = useMayChange(kind);
  const may = existing ? mayThis : mayNew;
  const words = useKindWords();
  const title = existing ? titleOf(existing) : fields.draft.title || fields.draft.name;
  const others = props.along?.(document) ?? [];
  const [called, within] = [words.called(kind, title), words.within(kind, title)];
  const all = useQuery({ ...objects(kind), enabled: existing === undefined }).data?.items ?? [];
  const isTaken =
    !existing &&
    dialog === null &&
    all.some((it) => titleOf(it).toLowerCase() === title.trim().toLowerCase());
  const submit = (event: FormEvent) => {
    event.preventDefault();
    // A nested form must not submit the outer one.
    event.stopPropagation();
    if (decided() && fields.settle() && !isTaken) setDialog("save");
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {notice}
        {existing && !may ? (
          <Text size="sm" c="dimmed">
            {t("form.read_only")}
          </Text>
        ) : null}
        <ReadOnly fixed={existing !== undefined && !may}>
          <NameField
            fields={fields}
            idOf={
              existing
                ? undefined
                : (text) =>
                    idOf(
                      text,
                      kind,
                      all.map(({ name }) => name),
                    )
            }
            isTaken={isTaken}
          />
          {children}
        </ReadOnly>
        {existing && !may ? null : preview}
        <Group justify="flex-end">
          {/* A host is removed on its page, together with what belongs to it. */}
          {existing && may && kind !== "host" ? (
            <Button
              variant="default"
              mr="auto"
              leftSection={<IconTrash size={16} aria-hidden />}
              onClick={() => setDialog("delete")}
            >
              {t("action.delete")}
            </Button>
          ) : null}
          <Button variant="default" onClick={() => close()}>
            {t("action.cancel")}
          </Button>
          {may ? <Button type="submit">{t("action.save")}</Button> : null}
        </Group>
      </Stack>
      {dialog === "save" ? (
        <ApplyDialog
          title={t("form.save_title", { object: within })}
          documents={[document, ...others]}
          said={t("form.saved", { object: called })}
          write={(why) =>
            others.length > 0
              ? apply([existing ? { ...document, if_match: existing.revision } : document, ...others], why)
              : existing
                ? replace(plurals[kind], document, existing.revision, why)
                : create(plurals[kind], document, why)
          }
          close={() => setDialog(null)}
          done={() => close(document.name)}
        />
      ) : null}
      {dialog === "delete" && existing ? (
        <ApplyDialog
          title={t("form.delete_title", { object: within })}
          documents={[{ kind, name: existing.name, delete: true }]}
          said={t("form.deleted", { object: called })}
          write={() => remove(plurals[kind], existing)}
          close={() => setDialog(null)}
          done={() => close()}
        />
      ) : null}
    </form>
  );
}

interface NameFieldProps<Draft> {
  fields: Fields<Draft>;
  /** None for an existing object, whose id stays. */
  idOf: ((title: string) => string) | undefined;
  isTaken: boolean;
}

/** People name an object once. Its id, for files and the command line, is derived from that. */
function NameField<Draft extends Named>({
  fields: { draft, set, field },
  idOf,
  isTaken,
}: NameFieldProps<Draft>) {
  const { t } = useTranslation();
  const props = field(
    "name",
    idOf || draft.title === draft.name ? undefined : t("form.id", { id: draft.name }),
  );
  return (
    <TextInput
      {...props}
      {...(isTaken ? { error: t("form.name_taken") } : {})}
      label={t("form.name")}
      value={draft.title}
      placeholder={draft.name}
      withAsterisk={idOf !== undefined}
      data-autofocus={idOf !== undefined || undefined}
      onChange={({ currentTarget: { value } }) =>
        set({ title: value, ...(idOf ? { name: idOf(value) } : {}) } as Partial<Draft>)
      }
    />
  );
}

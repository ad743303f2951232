/** A write-only value. It is saved separately, and the form holds only the secret's name. */
import { Button, Group, PasswordInput, Stack, Text } from "@mantine/core";
import { IconKey } from "@tabler/icons-react";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { create } from "../../api/changes";
import { setSecret } from "../../api/notifications";
import { objects } from "../../api/objects";
import { Fold } from "../../parts/Fold";
import { ObjectSelect } from "../../parts/form/inputs";
import { useReadOnly } from "../../parts/form/ReadOnly";
import type { FieldProps } from "../../parts/form/useFields";
import { ProblemBox } from "../../parts/Problem";

interface SecretFieldProps {
  label: string;
  /** The owning project; empty if shared. */
  project: string;
  /** The suggested name for a new secret, unless it is taken. */
  suggestion: string;
  /** Name of the secret. */
  value: string;
  change: (name: string) => void;
  field?: FieldProps;
  required?: boolean;
}

export function SecretField(props: SecretFieldProps) {
  const { t } = useTranslation();
  if (!useReadOnly()) return <SecretInput {...props} />;
  // A viewer may not list secrets.
  return props.value ? <Text size="sm">{t("channels.secret.named", { name: props.value })}</Text> : null;
}

function SecretInput(props: SecretFieldProps) {
  const { label, project, suggestion, value, change, field, required = false } = props;
  const { t } = useTranslation();
  const queries = useQueryClient();
  const known = (useQuery(objects("secret")).data?.items ?? []).map(({ name }) => name);
  /** A secret that was created but has no value yet; a retry reuses it. */
  const made = useRef("");
  const [typed, setTyped] = useState("");
  const [busy, setBusy] = useState(false);
  const [done, setDone] = useState(false);
  const [error, setError] = useState<unknown>(null);

  const save = async () => {
    const name = value || made.current || freeName(suggestion, known);
    setBusy(true);
    setError(null);
    try {
      if (name !== made.current && !known.includes(name)) {
        const spec = { title: label, ...(project === "" ? {} : { project }) };
        await create("secrets", { kind: "secret", name, spec });
        made.current = name;
      }
      await setSecret(name, typed);
      setTyped("");
      setDone(true);
      change(name);
      await queries.invalidateQueries({ queryKey: ["secrets"] });
    } catch (problem) {
      submitter.current = undefined;
      setError(problem);
    }
    setBusy(false);
  };

  // Submitting first saves the typed value, then continues once the form has the secret's name.
  const [root, submitter] = [useRef<HTMLDivElement>(null), useRef<HTMLElement | null>(undefined)];
  useEffect(() => {
    const form = root.current?.closest("form");
    if (typed === "" && submitter.current !== undefined) {
      const button = submitter.current;
      submitter.current = undefined;
      form?.requestSubmit(button);
    }
    const setFirst = (event: SubmitEvent) => {
      if (typed === "") return;
      event.preventDefault();
      event.stopImmediatePropagation();
      submitter.current = event.submitter;
      if (!busy) void save();
    };
    form?.addEventListener("submit", setFirst);
    return () => form?.removeEventListener("submit", setFirst);
  });

  return (
    <Stack gap={6} ref={root}>
      <Group gap="sm" align="flex-end" wrap="nowrap">
        <PasswordInput
          {...field}
          error={typed === "" ? field?.error : undefined}
          label={label}
          placeholder={value === "" ? "" : t("channels.secret.kept")}
          value={typed}
          autoComplete="new-password"
          visibilityToggleButtonProps={{ "aria-label": t("form.show_password") }}
          onChange={(event) => {
            setDone(false);
            setTyped(event.currentTarget.value);
          }}
          onKeyDown={(event) => {
            if (event.key !== "Enter" || event.nativeEvent.isComposing || typed === "") return;
            event.preventDefault();
            void save();
          }}
          withAsterisk={required}
          style={{ flexGrow: 1 }}
        />
        <Button
          variant="default"
          leftSection={<IconKey size={16} aria-hidden />}
          loading={busy}
          disabled={typed === ""}
          aria-label={t("channels.secret.save_this", { label })}
          onClick={() => void save()}
        >
          {t("channels.secret.save")}
        </Button>
      </Group>
      {done ? (
        <Text size="sm" c="var(--wk-ok)" role="status">
          {t("channels.secret.saved")}
        </Text>
      ) : null}
      {error === null ? null : <ProblemBox error={error} title={t("channels.secret.failed")} />}
      <Fold title={value === "" ? t("channels.secret.other") : t("channels.secret.named", { name: value })}>
        <ObjectSelect
          kind="secret"
          label={t("channels.secret.which")}
          value={value}
          change={change}
          optional
        />
      </Fold>
    </Stack>
  );
}

/** The first unused of `name`, `name-2`, `name-3`, …, so that an existing secret is never overwritten. */
export function freeName(name: string, taken: readonly string[]): string {
  for (let n = 2, free = name; ; n += 1) {
    if (!taken.includes(free)) return free;
    free = `${name}-${n}`;
  }
}

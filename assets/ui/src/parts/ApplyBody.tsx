/** The content of `ApplyDialog`, loaded when it is first needed. */
import { Button, Group, Loader, Portal, Stack, Text, TextInput } from "@mantine/core";
import { IconCheck } from "@tabler/icons-react";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { allowOutgoing, apply, plan } from "../api/changes";
import { Problem } from "../api/http";
import { useMayEverywhere } from "../app/session";
import style from "./ApplyBody.module.css";
import type { ApplyDialogProps } from "./ApplyDialog";
import { Dialog } from "./Dialog";
import { Loading } from "./Loading";
import { needsReview } from "./needsReview";
import { PlanView } from "./PlanView";
import { ProblemBox } from "./Problem";
import { useUndo } from "./useUndo";

export default function ApplyBody(props: ApplyDialogProps) {
  const { t } = useTranslation();
  const [reviewing, setReviewing] = useState(props.confirm ?? false);
  // The form stays editable until a review covers it. What is saved is what it held when Save was pressed.
  const [submitted] = useState(props);
  const change = reviewing ? props : submitted;
  const { query, busy, error, save } = useSave(change, () => setReviewing(true));
  const [why, setWhy] = useState("");
  const isAdmin = useMayEverywhere("admin");
  const blocked = query.data?.blocked?.map(({ address }) => address) ?? [];

  const decided = useRef(reviewing);
  useEffect(() => {
    if (decided.current || query.isPending) return;
    decided.current = true;
    if (query.data && !needsReview(query.data)) void save("");
    else setReviewing(true);
  });

  if (!reviewing) {
    return (
      <Portal>
        <div className={style.saving} role="status">
          <Loader size={16} />
          {t("plan.saving")}
        </div>
      </Portal>
    );
  }
  const ready =
    query.data?.errors.length === 0 && query.data.changes.some(({ action }) => action !== "unchanged");
  return (
    <Dialog opened title={props.title} close={props.close} size={680}>
      <Stack gap="md">
        {error === null ? null : <ProblemBox error={error} title={t("review.failed")} />}
        {query.error ? (
          <ProblemBox error={query.error} title={t("plan.refused")} retry={() => void query.refetch()} />
        ) : query.data === undefined ? (
          <Loading rows={4} />
        ) : (
          <PlanView plan={query.data} {...(props.words ? { words: props.words } : {})} />
        )}
        {props.warning}
        {ready ? (
          <TextInput
            label={t("plan.why")}
            placeholder={t("plan.why_example")}
            value={why}
            maxLength={500}
            onChange={(event) => setWhy(event.currentTarget.value)}
          />
        ) : null}
        <Group justify="flex-end">
          <Button variant="default" onClick={props.close}>
            {t("action.cancel")}
          </Button>
          {blocked.length > 0 && isAdmin ? (
            <>
              <Button variant="default" disabled={!ready || busy} onClick={() => void save(why.trim())}>
                {t("plan.blocked.anyway")}
              </Button>
              <ApplyButton
                text={t("plan.blocked.allow")}
                ready={ready}
                busy={busy}
                act={() => void save(why.trim(), () => allowOutgoing(blocked))}
              />
            </>
          ) : (
            <ApplyButton
              text={props.button ?? t("review.apply")}
              ready={ready}
              busy={busy}
              act={() => void save(why.trim())}
            />
          )}
        </Group>
        {busy ? (
          <Text size="sm" c="dimmed" role="status">
            {t("plan.saving")}
          </Text>
        ) : null}
      </Stack>
    </Dialog>
  );
}

/** The dry run of a change, and the function that writes it. */
function useSave({ documents, said, foresee, write, done }: ApplyDialogProps, onFailure: () => void) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const undo = useUndo();
  const queries = useQueryClient();
  const query = useQuery({
    queryKey: ["apply", "plan", documents],
    queryFn: foresee ?? (() => plan(documents)),
    // A change that has been written must not be planned again.
    enabled: !busy,
    // A plan is true for this moment only.
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  });
  const save = async (why: string, afterwards?: () => Promise<unknown>) => {
    setBusy(true);
    setError(null);
    try {
      const written = await (write ? write(why) : apply(documents, why));
      await afterwards?.();
      undo(said, written);
      done({ ...written, changes: query.data?.changes ?? [] });
    } catch (problem) {
      setError(problem);
      setBusy(false);
      onFailure();
      // A concurrent change: refetch, so that the form below sees the saved version.
      if (problem instanceof Problem && problem.status === 412) void queries.invalidateQueries();
    }
  };
  return { query, busy, error, save };
}

/** Takes the focus as soon as it can be pressed: Enter applies. */
function ApplyButton({
  text,
  ready,
  busy,
  act,
}: {
  text: string;
  ready: boolean;
  busy: boolean;
  act: () => void;
}) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (ready) button.current?.focus();
  }, [ready]);
  return (
    <Button
      ref={button}
      data-autofocus
      leftSection={<IconCheck size={16} aria-hidden />}
      loading={busy}
      disabled={!ready}
      onClick={act}
    >
      {text}
    </Button>
  );
}

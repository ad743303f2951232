/** Opens the dialog of a declared object as it is now, which the lists of observed ones do not hold. */
import { Button } from "@mantine/core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { type ReactNode, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { type ObjectKind, type Objects, object } from "../../api/objects";
import { Dialog } from "../../parts/Dialog";
import { ProblemBox } from "../../parts/Problem";

interface EditButtonProps<Kind extends ObjectKind> {
  kind: Kind;
  name: string;
  dialog: (object: Objects[Kind], close: () => void) => ReactNode;
}

export function EditButton<Kind extends ObjectKind>({ kind, name, dialog }: EditButtonProps<Kind>) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const { mutate, reset, data, error, isPending } = useMutation({
    mutationFn: (): Promise<Objects[Kind]> => queries.fetchQuery({ ...object(kind, name), staleTime: 0 }),
  });
  return (
    <>
      <Button size="compact-sm" variant="default" loading={isPending} onClick={() => mutate()}>
        {t("action.edit")}
      </Button>
      {error ? (
        <Dialog opened title={t("action.edit")} close={reset}>
          <ProblemBox error={error} title={t("form.one_failed")} />
        </Dialog>
      ) : null}
      {data ? <Suspense>{dialog(data, reset)}</Suspense> : null}
    </>
  );
}

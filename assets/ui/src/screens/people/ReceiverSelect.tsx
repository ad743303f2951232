/** Selects a receiver. For a person or a rotation, it creates one. */
import { Select, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import { recipientOptions } from "../../api/recipients";
import { texts } from "../../app/i18n";
import { useMayChange, useMayChangeShared } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { AddInline } from "../../parts/form/AddInline";
import { useOwner } from "../../parts/form/OwnerField";
import type { FieldProps } from "../../parts/form/useFields";
import { isReusable, kindOf, receiverFor } from "../recipients/receiver";

const ReceiverForm = lazy(async () => {
  const [module] = await Promise.all([import("./ReceiverForm"), texts("recipients")]);
  return { default: module.ReceiverForm };
});

interface ReceiverSelectProps {
  label: string;
  value: string;
  change: (name: string) => void;
  field?: FieldProps;
  optional?: boolean;
  /** The value may be `rotation/NAME`, which then needs no receiver. */
  takesRotation?: boolean;
}

export function ReceiverSelect({
  label,
  value,
  change,
  field,
  optional = false,
  takesRotation,
}: ReceiverSelectProps) {
  const { t } = useTranslation();
  const [may, shared, owner] = [
    useMayChange("receiver"),
    useMayChangeShared("receiver"),
    useOwner("receiver"),
  ];
  const [added, setAdded] = useState<ReturnType<typeof receiverFor>>();
  const receivers = useQuery(objects("receiver")).data?.items ?? [];
  const { items = [], allows_people = false } = useQuery(recipientOptions()).data ?? {};
  const isDirect = (id: string) => takesRotation && kindOf(id) === "rotation";
  const offered = (kind: string) =>
    items
      .filter(
        ({ id, project }) => kindOf(id) === kind && (isDirect(id) || (may && (shared || owner || project))),
      )
      .map(({ id, title }) => ({ value: id, label: title }));
  const listed = receivers.filter((it) => isReusable(it) || it.name === value);
  const groups = [
    { group: t("people.tab.receivers"), items: listed.map((it) => ({ value: it.name, label: titleOf(it) })) },
    { group: t("nav.people"), items: allows_people ? offered("contact") : [] },
    { group: t("nav.on_call"), items: offered("rotation") },
  ];
  const select = (id: string) => {
    const option = items.find((it) => it.id === id);
    if (!option || isDirect(id)) return change(id);
    const receiver = receiverFor([id], option.title, option.project || owner, receivers);
    return receiver.documents.length > 0 ? setAdded(receiver) : change(receiver.name);
  };
  return (
    <Stack gap={4}>
      <Select
        {...field}
        label={label}
        data={groups.filter((it) => it.items.length > 0)}
        value={value || null}
        onChange={(id) => select(id ?? "")}
        placeholder={t(optional ? "form.none" : "form.choose")}
        nothingFoundMessage={t("form.nothing_found")}
        clearable={optional}
        clearButtonProps={{ "aria-label": t("action.clear") }}
        withAsterisk={!optional}
        searchable
      />
      {may ? (
        <AddInline
          text={t("people.new.receivers")}
          added={change}
          form={(close) => <ReceiverForm existing={undefined} close={close} />}
        />
      ) : null}
      {added ? (
        <ApplyDialog
          title={t("people.new.receivers")}
          documents={added.documents}
          said={t("people.receiver.added")}
          close={() => setAdded(undefined)}
          done={() => {
            change(added.name);
            setAdded(undefined);
          }}
        />
      ) : null}
    </Stack>
  );
}

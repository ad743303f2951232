/** The form of an existing target. */
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { apply, type Change } from "../../api/changes";
import type { Target } from "../../api/types";
import { draftOf } from "./draft";
import { TargetForm } from "./TargetForm";

export function EditTarget({ target, close }: { target: Target; close: () => void }) {
  const { t } = useTranslation();
  // The version when the form opened, so that another user's later save is not overwritten.
  const [{ name, spec, labels, revision }] = useState(target);
  const write = (changes: Change[], why: string) => {
    const documents = changes.flatMap((it) => ("kind" in it ? [it] : []));
    const choices = changes.filter((it) => "subject" in it);
    const changed = documents.filter((it) => it.kind === "target");
    const added = documents.filter(
      (it) => it.kind !== "target" && it.name !== (it.kind === "project" ? spec.project : spec.job),
    );
    return apply(
      [...added, ...choices, ...changed.map((it) => ({ ...it, labels, if_match: revision }))],
      why,
    );
  };
  return (
    <TargetForm
      start={draftOf(name, spec)}
      fixedName
      write={write}
      said={(name) => t("targets.changed", { name })}
      done={close}
      cancel={close}
    />
  );
}

/** The form of an existing target. */
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Declared, replace } from "../../api/changes";
import type { Target } from "../../api/types";
import { draftOf } from "./draft";
import { TargetForm } from "./TargetForm";

export function EditTarget({ target, close }: { target: Target; close: () => void }) {
  const { t } = useTranslation();
  // The version when the form opened, so that somebody else's later save is not overwritten.
  const [{ name, spec, labels, revision }] = useState(target);
  const write = async (documents: Declared[], why: string) => {
    const document = documents.at(-1);
    return document ? replace("targets", { ...document, labels }, revision, why) : { revision: undefined };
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

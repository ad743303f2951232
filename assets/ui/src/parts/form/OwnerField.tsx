/** The project that owns an object. Users who may not change shared objects choose one of their projects. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import { useMayChangeShared, useSession } from "../../app/session";
import { ObjectSelect } from "./inputs";
import type { FieldProps } from "./useFields";

/** A new object's default project: the only available one, if a project is required. */
export function useOwner(kind: string): string {
  const { session } = useSession();
  const shared = useMayChangeShared(kind);
  const [only, ...others] = session?.projects ?? [];
  return shared || only === undefined || others.length > 0 ? "" : only;
}

interface OwnerFieldProps {
  kind: "channel" | "rotation" | "receiver" | "time-interval" | "route" | "dashboard";
  value: string;
  change: (project: string) => void;
  field: (name: "project", help?: string) => FieldProps;
  /** Overrides the help text. */
  help?: string;
}

export function OwnerField({ kind, value, change, field, help }: OwnerFieldProps) {
  const { t } = useTranslation();
  const shared = useMayChangeShared(kind);
  const only = useOwner(kind);
  const hasProjects = useQuery(objects("project")).data?.total !== 0;
  if (shared && !hasProjects && value === "") return null;
  return (
    <ObjectSelect
      kind="project"
      label={t("form.owner")}
      value={value}
      change={change}
      field={field("project", help ?? t(shared ? "form.owner_help" : "form.owner_own"))}
      optional={shared}
      fixed={only !== "" && only === value}
      placeholder={shared ? t("form.owner_shared") : t("form.choose")}
    />
  );
}

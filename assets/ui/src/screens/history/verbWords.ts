/** Display names of audit actions. */
import { useTranslation } from "react-i18next";

export const verbs = [
  "change",
  "revert",
  "sign-in",
  "sign-out",
  "session-end",
  "password-set",
  "factor-set",
  "factor-remove",
  "token-make",
  "token-revoke",
  "token-new-address",
  "secret-set",
  "join-token-make",
  "join-token-revoke",
  "level-raise",
  "keys-replace",
  "upgrade",
  "member-join",
  "member-remove",
  "repair",
  "bundle-add",
  "bundle-back",
  "snapshot-save",
  "audit-export",
  "audit-prune",
  "fault-dismiss",
  "alert-acknowledge",
  "alert-assign",
  "alert-comment",
  "alert-release",
  "form",
  "restore",
  "recover",
  "request",
] as const;

/** An unknown verb keeps its API name. */
export function useVerbWords(): (verb: string) => string {
  const { t } = useTranslation();
  return (verb) => {
    const known = verbs.find((each) => each === verb);
    return known === undefined ? verb : t(`history.verb.${known}`);
  };
}

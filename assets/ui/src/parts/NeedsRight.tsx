/**
 * Guards content that needs the right to change a kind, such as a creation form whose URL anyone can open. Other users
 * see whom to ask, and what they may change themselves.
 */
import { Group } from "@mantine/core";
import { IconLock } from "@tabler/icons-react";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { useMayChange, useMaySomewhere, useSession } from "../app/session";
import { Card } from "./Card";
import { Empty } from "./Empty";
import type { Kind } from "./kindWords";
import { ButtonLink } from "./links";

/** Kinds that only administrators create. */
const byAdmins: readonly Kind[] = ["region", "role", "settings", "token", "user"];

/** Kinds that developers change in their projects; see `src/auth/access/policy.rs`. */
const byDevelopers: readonly Kind[] = [
  "channel",
  "dashboard",
  "dependency",
  "job",
  "maintenance",
  "pause",
  "policy",
  "receiver",
  "rotation",
  "route",
  "rule-group",
  "rule-test",
  "secret",
  "silence",
  "status-page",
  "threshold",
  "time-interval",
];

/** Says whom to ask for a change of a kind; `undefined` if the user may make it. */
export function useMissingRight(): (kind: Kind) => string | undefined {
  const { t } = useTranslation();
  const changes = useSession().session?.changes ?? [];
  const isOperator = useMaySomewhere("operator");
  return (kind) => {
    if (changes.includes(kind)) return undefined;
    if (kind === "target") return t("problem.ask_target");
    if (byAdmins.includes(kind)) return t("problem.ask", { role: t("role.admin") });
    if (isOperator) return t("problem.ask_everywhere");
    return t("problem.ask", { role: t(byDevelopers.includes(kind) ? "role.developer" : "role.operator") });
  };
}

/** Screens where users change their own objects. */
const places = [
  { kind: "rule-group", to: "/rules", text: "nav.rules" },
  { kind: "dashboard", to: "/dashboards", text: "nav.dashboards" },
  { kind: "target", to: "/monitors", text: "nav.monitors" },
  { kind: "channel", to: "/channels", text: "nav.channels" },
  { kind: "policy", to: "/recipients", text: "nav.recipients" },
  { kind: "silence", to: "/silences", text: "nav.silences" },
] as const;

interface NeedsRightProps {
  kind: Kind;
  /** It is on a page, not in a drawer. */
  onPage?: boolean;
  children: ReactNode;
}

export function NeedsRight({ kind, onPage = false, children }: NeedsRightProps) {
  if (useMayChange(kind)) return children;
  return onPage ? (
    <Card>
      <Instead kind={kind} />
    </Card>
  ) : (
    <Instead kind={kind} />
  );
}

function Instead({ kind }: { kind: Kind }) {
  const { t } = useTranslation();
  const changes = useSession().session?.changes ?? [];
  const own = places.filter((place) => changes.includes(place.kind));
  const missingRight = useMissingRight();
  return (
    <Empty
      icon={IconLock}
      title={t("problem.forbidden")}
      text={[missingRight(kind), own.length > 0 ? t("problem.instead") : ""].join(" ")}
      action={
        <Group gap="xs" justify="center">
          {own.map(({ to, text }) => (
            <ButtonLink key={to} to={to} size="xs" variant="default">
              {t(text)}
            </ButtonLink>
          ))}
        </Group>
      }
    />
  );
}

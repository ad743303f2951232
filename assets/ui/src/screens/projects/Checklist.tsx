/** What a project needs before it can notify anybody: targets, rules and a recipient. */
import { IconCircleCheckFilled, IconCircleDashed } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { explain } from "../../api/notifications";
import type { ProjectHealth } from "../../api/types";
import { useMayChange } from "../../app/session";
import { Card } from "../../parts/Card";
import { ButtonLink } from "../../parts/links";
import { ChooseButton } from "../recipients/ChooseButton";
import style from "./Projects.module.css";
import { monitorCount } from "./words";

export function Checklist({ project }: { project: ProjectHealth }) {
  const { t } = useTranslation();
  const { targets, rules } = project;
  const labels = { project: project.project, severity: "critical" };
  const routing = useQuery({ ...explain({ labels }), retry: false });
  const [writes, declares] = [useMayChange("rule-group"), useMayChange("target")];
  const n = { targets: monitorCount(targets), rules: rules.total };
  const somebody = routing.data?.told.some(({ receiver }) => receiver) ?? undefined;
  // Still loading, or nothing is missing.
  if (somebody === undefined || (n.targets > 0 && n.rules > 0 && somebody)) return null;
  const search = { project: project.project };
  return (
    <Card title={t("projects.steps.title")}>
      <ol className={style.steps}>
        <Step done={n.targets > 0} head={t("projects.steps.targets")} text={t("projects.steps.targets_text")}>
          {declares ? (
            <ButtonLink to="/monitors/add" search={search} size="xs" variant="light">
              {t("projects.steps.targets_add")}
            </ButtonLink>
          ) : null}
        </Step>
        <Step done={n.rules > 0} head={t("projects.steps.rules")} text={t("projects.steps.rules_text")}>
          {writes ? (
            <ButtonLink to="/rules/new" search={search} size="xs" variant="light">
              {t("projects.steps.rules_add")}
            </ButtonLink>
          ) : null}
        </Step>
        <Step done={somebody} head={t("projects.steps.told")} text={t("projects.steps.told_text")}>
          <ChooseButton text={t("projects.steps.told_add")} subject={`project/${project.project}`} />
        </Step>
      </ol>
    </Card>
  );
}

interface StepProps {
  done: boolean;
  head: string;
  text: string;
  children: ReactNode;
}

function Step({ done, head, text, children }: StepProps) {
  const { t } = useTranslation();
  const Icon = done ? IconCircleCheckFilled : IconCircleDashed;
  return (
    <li className={style.step} data-done={done || undefined}>
      <Icon size={22} role="img" aria-label={t(done ? "projects.steps.done" : "projects.steps.todo")} />
      <div>
        <div className={style.who}>{head}</div>
        {done ? null : <div className={style.todo}>{text}</div>}
      </div>
      {done ? null : children}
    </li>
  );
}

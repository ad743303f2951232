/**
 * The setup checklist of a new cluster, each step with its form. It detects finished steps, and disappears for
 * everybody once all are done or somebody hides it.
 */
import { Button, Group } from "@mantine/core";
import { notifications } from "@mantine/notifications";
import { IconCircleCheckFilled, IconCircleDashed } from "@tabler/icons-react";
import { useQueryClient } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { firstSteps, type FirstSteps as Steps, takeFirstStep } from "../../api/firstSteps";
import { texts } from "../../app/i18n";
import { Card } from "../../parts/Card";
import { ButtonLink } from "../../parts/links";
import { ProblemBox } from "../../parts/Problem";
import { TestButton } from "../../parts/TestButton";
import { useReceiverNames } from "../../parts/useReceiverNames";
import style from "./First.module.css";

const forms = {
  name: lazy(() => import("./NameSite")),
  hosts: lazy(async () => {
    const [{ AddHosts }] = await Promise.all([import("../hosts/AddHosts"), texts("hosts")]);
    return { default: AddHosts };
  }),
  told: lazy(async () => {
    const [module] = await Promise.all([import("./SendTo"), texts("channels", "recipients")]);
    return module;
  }),
  admin: lazy(async () => {
    const [{ NewHolder }] = await Promise.all([import("../users/NewHolder"), texts("users")]);
    return {
      default: ({ close }: { close: () => void }) => <NewHolder what="user" forAdmin close={close} />,
    };
  }),
};
type Form = keyof typeof forms;

interface FirstStepsProps {
  steps: Steps;
  /** Keeps the list while a form is open, even on the last step: the form may show something only once. */
  hold: (isOpen: boolean) => void;
}

export function FirstSteps({ steps, hold }: FirstStepsProps) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const receiverNames = useReceiverNames();
  const [form, setForm] = useState<Form | null>(null);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const open = (what: Form | null) => {
    setForm(what);
    hold(what !== null);
    // What was done in the form is crossed off at once.
    if (what === null) void queries.invalidateQueries({ queryKey: firstSteps().queryKey });
  };
  const mark = async (step: Parameters<typeof takeFirstStep>[0]) => {
    setBusy(true);
    setError(null);
    try {
      queries.setQueryData(firstSteps().queryKey, await takeFirstStep(step));
      // The list may be gone by now.
      if (step.closed) hidden(t("first.hidden"), t("undo.action"), () => void mark({ closed: false }));
    } catch (problem) {
      setError(problem);
    }
    setBusy(false);
  };
  const opener = (what: Form, text: string) => (
    <Button size="xs" variant="light" onClick={() => open(what)}>
      {text}
    </Button>
  );
  const Opened = form === null ? null : forms[form];
  return (
    <div className={style.list}>
      <Card
        title={t("first.steps")}
        note={t("first.steps_note")}
        action={
          <Button
            size="compact-sm"
            variant="subtle"
            color="gray"
            loading={busy}
            onClick={() => void mark({ closed: true })}
          >
            {t("first.hide")}
          </Button>
        }
      >
        {error === null ? null : <ProblemBox error={error} />}
        <ol className={style.steps}>
          <Step
            done={Boolean(steps.receiver)}
            what="told"
            why={steps.elsewhere ? t("first.elsewhere") : undefined}
          >
            {opener("told", t("first.do.told"))}
          </Step>
          <Step done={steps.arrived} what="arrived">
            {steps.receiver ? (
              <>
                <TestButton kind="receiver" name={steps.receiver} title={receiverNames([steps.receiver])} />
                <Button size="xs" variant="light" loading={busy} onClick={() => void mark({ arrived: true })}>
                  {t("first.do.arrived")}
                </Button>
              </>
            ) : null}
          </Step>
          <Step done={steps.monitored} what="machines">
            <ButtonLink to="/monitors/add/service/$pack" params={{ pack: "http" }} size="xs" variant="light">
              {t("first.add.website")}
            </ButtonLink>
            {opener("hosts", t("first.do.agent"))}
            <ButtonLink to="/rules/import" size="xs" variant="light">
              {t("first.do.import")}
            </ButtonLink>
          </Step>
          <Step done={steps.named} what="name">
            {opener("name", t("first.do.name"))}
          </Step>
          <Step done={steps.spare} what="spare">
            {opener("admin", t("first.do.admin"))}
            <ButtonLink to="/help" search={{ page: "backup" }} size="xs" variant="light">
              {t("first.do.backup")}
            </ButtonLink>
          </Step>
        </ol>
        {Opened ? (
          <Suspense>
            <Opened close={() => open(null)} />
          </Suspense>
        ) : null}
      </Card>
    </div>
  );
}

interface StepProps {
  done: boolean;
  what: "name" | "machines" | "told" | "arrived" | "spare";
  /** Overrides the default text. */
  why?: string | undefined;
  children: ReactNode;
}

function Step({ done, what, why, children }: StepProps) {
  const { t } = useTranslation();
  const Icon = done ? IconCircleCheckFilled : IconCircleDashed;
  return (
    <li className={style.step} data-done={done || undefined}>
      <Icon size={22} role="img" aria-label={t(done ? "first.done" : "first.todo")} />
      <div>
        <div className={style.head}>{t(`first.step.${what}`)}</div>
        {done ? null : <div className={style.about}>{why ?? t(`first.why.${what}`)}</div>}
      </div>
      {done ? null : <Group gap="xs">{children}</Group>}
    </li>
  );
}

/** Confirms that the list is hidden, with an undo. */
function hidden(message: string, undo: string, back: () => void) {
  const id = "first-steps";
  notifications.show({
    id,
    color: "green",
    autoClose: 30_000,
    message: (
      <Group justify="space-between" gap="sm" wrap="nowrap">
        {message}
        <Button
          size="compact-sm"
          variant="default"
          onClick={() => {
            notifications.hide(id);
            back();
          }}
        >
          {undo}
        </Button>
      </Group>
    ),
  });
}

/** Asks for the project or the recipients of the selected monitors, or confirms their removal. */
import { Stack, Text } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { changeMonitors, planMonitorChange } from "../../api/monitorChanges";
import type { Monitor } from "../../api/monitors";
import type { Choice } from "../../api/recipients";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect } from "../../parts/form/inputs";
import ChoiceField from "../recipients/ChoiceField";
import { namesOf, PublishedWarning } from "./PublishedWarning";
import { removalPlan } from "./removalPlan";

export type Action = "move" | "notify" | "remove";

interface ChangeDialogProps {
  action: Action;
  monitors: Monitor[];
  close: () => void;
  done: () => void;
}

export default function ChangeDialog({ action, monitors, close, done }: ChangeDialogProps) {
  const { t } = useTranslation();
  const [project, setProject] = useState<string>();
  const [recipients, setRecipients] = useState<Choice>();
  const [saving, setSaving] = useState(false);
  const title = t(`monitors.action.${action}`);
  const body = { action, monitors: monitors.map(({ id }) => id), project, recipients };
  const changed = action === "move" ? monitors.filter((it) => it.project !== project) : monitors;
  const warning =
    action === "notify" ? null : <PublishedWarning monitors={changed} isMove={action === "move"} />;
  const removal = {
    confirm: true,
    button: title,
    words: [t("monitors.remove_named", { names: namesOf(monitors) })],
  };
  const review = (
    <ApplyDialog
      title={title}
      {...(action === "remove" ? removal : {})}
      warning={warning}
      // Only identifies the request: the plan comes from the server.
      documents={[{ kind: "monitors", name: action, spec: body }]}
      foresee={() =>
        planMonitorChange(body).then((plan) => (action === "remove" ? removalPlan(plan, monitors) : plan))
      }
      write={(why) => changeMonitors(body, why)}
      said={t(`monitors.done.${action}`, { count: changed.length })}
      close={action === "remove" ? close : () => setSaving(false)}
      done={done}
    />
  );
  if (action === "remove") return review;
  const [first = "", ...others] = new Set(monitors.map((it) => it.project));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setSaving(true);
  };
  return (
    <Dialog opened title={title} close={close}>
      <form onSubmit={submit} noValidate>
        <Stack gap="md">
          <Text size="sm">{t(`monitors.${action}_help`)}</Text>
          {action === "move" ? (
            <ObjectSelect
              kind="project"
              label={t("dimension.project")}
              value={project ?? ""}
              change={setProject}
            />
          ) : (
            <ChoiceField
              subject="target"
              project={others.length > 0 ? "" : first}
              edited={recipients}
              change={setRecipients}
            />
          )}
          {warning}
          <FormButtons cancel={close} disabled={!project && !recipients} />
        </Stack>
      </form>
      {saving ? review : null}
    </Dialog>
  );
}

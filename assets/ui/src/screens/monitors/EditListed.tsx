/** Edits one address of a list alone. */
import { Button, Group, Stack, Text, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { changeMonitors, type MonitorChange, planMonitorChange } from "../../api/monitorChanges";
import type { Monitor } from "../../api/monitors";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { Panel } from "../../parts/Panel";

interface EditListedProps {
  monitor: Monitor;
  editAll: () => void;
  separated: () => void;
  close: () => void;
}

export default function EditListed({ monitor, editAll, separated, close }: EditListedProps) {
  const { t } = useTranslation();
  const [title, setTitle] = useState<string>();
  const [address, setAddress] = useState<string>();
  const [change, setChange] = useState<MonitorChange>();
  const heading = t("monitors.listed.title", { name: monitor.title });
  const monitors = [monitor.id];
  const isEdited = title !== undefined || address !== undefined;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setChange({ monitors, action: "edit", title, address });
  };
  return (
    <Panel title={heading} close={close}>
      <form onSubmit={submit} noValidate>
        <Stack gap="md">
          <TextInput
            label={t("monitors.listed.name")}
            value={title ?? monitor.title}
            onChange={(event) => setTitle(event.currentTarget.value)}
            data-autofocus
          />
          <TextInput
            label={t("monitors.listed.address")}
            value={address ?? monitor.address}
            onChange={(event) => setAddress(event.currentTarget.value)}
          />
          <FormButtons cancel={close} disabled={!isEdited} />
          <Text size="sm">{t("monitors.listed.shared", { total: monitor.source.addresses })}</Text>
          <Group gap="sm">
            <Button
              variant="default"
              disabled={isEdited}
              onClick={() => setChange({ monitors, action: "separate" })}
            >
              {t("monitors.listed.separate")}
            </Button>
            <Button variant="default" disabled={isEdited} onClick={editAll}>
              {t("monitors.listed.edit_all")}
            </Button>
          </Group>
        </Stack>
      </form>
      {change ? (
        <ApplyDialog
          title={heading}
          // Only identifies the request: the plan comes from the server.
          documents={[{ kind: "monitors", name: change.action, spec: change }]}
          foresee={() => planMonitorChange(change)}
          write={(why) => changeMonitors(change, why)}
          said={t(`monitors.listed.${change.action === "edit" ? "saved" : "separated"}`, {
            name: title || monitor.title,
          })}
          close={() => setChange(undefined)}
          // Once it is alone in its object, its whole form takes this one's place.
          done={change.action === "edit" ? close : separated}
        />
      ) : null}
    </Panel>
  );
}

/** The actions at the top of a monitor's page. The rare ones are in a menu. */
import { Button, Menu } from "@mantine/core";
import { IconChevronDown, IconPencil } from "@tabler/icons-react";
import { useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { useSession } from "../../app/session";
import { NotifyMeDialog } from "../first/NotifyMe";
import { ActionButton, ActionDialog } from "./MonitorActions";
import { RemoveMonitor } from "./RemoveMonitor";
import { silenceMatchers } from "./silenceMatchers";

interface MonitorMenuProps {
  monitor: Monitor;
  edit: () => void;
  setRemoving: (removing: boolean) => void;
}

export function MonitorMenu({ monitor, edit, setRemoving }: MonitorMenuProps) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const changes = useSession().session?.changes ?? [];
  const [open, setOpen] = useState<"dependency" | "notify" | "remove">();
  const { labels, project, source } = monitor;
  const close = () => setOpen(undefined);
  const items: [needs: string[], text: string, act: () => void][] = [
    [["dependency"], t("monitors.action.dependency"), () => setOpen("dependency")],
    [
      ["silence"],
      t("alerts.silence"),
      () => void navigate({ to: "/silences/new", search: { m: silenceMatchers([monitor]) } }),
    ],
    [["rule-group", "route"], t("action.notify"), () => setOpen("notify")],
    [
      ["rule-group"],
      t("monitors.new_rule"),
      () => void navigate({ to: "/rules/new", search: { project: project || undefined } }),
    ],
    [[source.kind], t("monitors.remove"), () => setOpen("remove")],
  ];
  const allowed = items.filter(([needs]) => needs.every((kind) => changes.includes(kind)));
  return (
    <>
      {changes.includes(source.kind) ? (
        <Button variant="default" leftSection={<IconPencil size={16} aria-hidden />} onClick={edit}>
          {t("action.edit")}
        </Button>
      ) : null}
      <ActionButton kind="maintenance" monitors={[monitor]} size="sm" />
      {allowed.length > 0 ? (
        <Menu position="bottom-end">
          <Menu.Target>
            <Button variant="default" rightSection={<IconChevronDown size={15} aria-hidden />}>
              {t("action.more")}
            </Button>
          </Menu.Target>
          <Menu.Dropdown>
            {allowed.map(([, text, act]) => (
              <Menu.Item key={text} onClick={act}>
                {text}
              </Menu.Item>
            ))}
          </Menu.Dropdown>
        </Menu>
      ) : null}
      {open === "dependency" ? <ActionDialog kind="dependency" monitors={[monitor]} close={close} /> : null}
      {open === "notify" ? (
        <NotifyMeDialog
          place={{ job: labels.job, project: labels.project, instance: labels.instance }}
          close={close}
        />
      ) : null}
      {open === "remove" ? (
        <RemoveMonitor monitor={monitor} setRemoving={setRemoving} onClose={close} />
      ) : null}
    </>
  );
}

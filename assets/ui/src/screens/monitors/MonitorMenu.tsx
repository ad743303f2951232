/** The actions at the top of a monitor's page. The rare ones are in a menu. */
import { Button, Menu, Tooltip } from "@mantine/core";
import { IconChevronDown, IconPencil } from "@tabler/icons-react";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { useSession } from "../../app/session";
import { useMissingRight } from "../../parts/NeedsRight";
import { NotifyMeDialog } from "../first/NotifyMe";
import { StatusNoteButton } from "../status-pages/StatusNoteButton";
import { ActionButton, ActionDialog } from "./MonitorActions";
import { PauseButtons } from "./PauseButtons";
import { RemoveMonitor } from "./RemoveMonitor";
import { silenceMatchers } from "./silenceMatchers";

const DuplicateMonitor = lazy(() => import("./DuplicateMonitor"));

interface MonitorMenuProps {
  monitor: Monitor;
  edit: () => void;
  setRemoving: (removing: boolean) => void;
}

export function MonitorMenu({ monitor, edit, setRemoving }: MonitorMenuProps) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const { session } = useSession();
  const changes = (monitor.project ? session?.changes : session?.changes_shared) ?? [];
  const missingRight = useMissingRight()(monitor.source.kind);
  const [open, setOpen] = useState<"dependency" | "duplicate" | "notify" | "remove">();
  const { labels, project } = monitor;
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
      () =>
        void navigate({
          to: "/rules/new",
          search: { project: project || undefined, filter: monitor.matchers.join(", ") },
        }),
    ],
  ];
  const allowed = items.filter(([needs]) => needs.every((kind) => changes.includes(kind)));
  return (
    <>
      <Tooltip label={missingRight} disabled={!missingRight} multiline maw={280}>
        <Button
          variant="default"
          leftSection={<IconPencil size={16} aria-hidden />}
          {...(missingRight ? { "data-disabled": true, "aria-disabled": true } : { onClick: edit })}
        >
          {t("action.edit")}
        </Button>
      </Tooltip>
      <PauseButtons monitors={[monitor]} size="sm" />
      <ActionButton kind="maintenance" monitors={[monitor]} size="sm" />
      <StatusNoteButton monitor={monitor.id} />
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
          {monitor.source.kind === "host" || missingRight ? null : (
            <Menu.Item onClick={() => setOpen("duplicate")}>{t("monitors.action.duplicate")}</Menu.Item>
          )}
          <Menu.Item disabled={Boolean(missingRight)} onClick={() => setOpen("remove")}>
            {t("monitors.remove")}
          </Menu.Item>
          {missingRight ? <Menu.Label maw={280}>{missingRight}</Menu.Label> : null}
        </Menu.Dropdown>
      </Menu>
      {open === "dependency" ? <ActionDialog kind="dependency" monitors={[monitor]} close={close} /> : null}
      <Suspense>
        {open === "duplicate" ? <DuplicateMonitor monitor={monitor} close={close} /> : null}
      </Suspense>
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

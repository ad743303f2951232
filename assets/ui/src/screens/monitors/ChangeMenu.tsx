/** Offers to move the selected monitors, choose their recipients, or remove them. */
import { Button, Menu } from "@mantine/core";
import { IconChevronDown } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { useSession } from "../../app/session";
import type { Action } from "./ChangeDialog";

const ChangeDialog = lazy(
  async () => (await Promise.all([import("./ChangeDialog"), texts("recipients")]))[0],
);

export function ChangeMenu({ monitors, done }: { monitors: Monitor[]; done: () => void }) {
  const { t } = useTranslation();
  const [action, setAction] = useState<Action>();
  const kinds = useSession().session?.changes ?? [];
  const allowed = (["move", "notify", "remove"] as const).filter((it) =>
    monitors.some(({ source }) => kinds.includes(it === "notify" ? "policy" : source.kind)),
  );
  if (allowed.length === 0) return null;
  return (
    <>
      <Menu position="top-start">
        <Menu.Target>
          <Button size="xs" variant="default" rightSection={<IconChevronDown size={15} aria-hidden />}>
            {t("action.edit")}
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          {allowed.map((it) => (
            <Menu.Item key={it} onClick={() => setAction(it)}>
              {t(`monitors.action.${it}`)}
            </Menu.Item>
          ))}
        </Menu.Dropdown>
      </Menu>
      <Suspense>
        {action ? (
          <ChangeDialog action={action} monitors={monitors} close={() => setAction(undefined)} done={done} />
        ) : null}
      </Suspense>
    </>
  );
}

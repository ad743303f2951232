/** What can be done with a dashboard besides reading it. */
import { Button, Menu } from "@mantine/core";
import { IconDots, IconPencil } from "@tabler/icons-react";
import { useNavigate, useSearch } from "@tanstack/react-router";
import { Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { remove } from "../../api/changes";
import type { Dashboard, Model } from "../../api/dashboards";
import { address } from "../../api/http";
import { boot } from "../../app/boot";
import { useMayChange, useMayChangeThis, useMaySomewhere } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { download } from "../../parts/download";
import { useGrafanaSource } from "../../parts/graphs/useGrafanaLink";
import { ButtonLink } from "../../parts/links";
import { LazyShowOnWall } from "../wall/LazyShowOnWall";

interface ActionsProps {
  name: string;
  title: string;
  model: Model;
  /** `undefined` for a built-in dashboard. */
  object?: Dashboard;
  print: () => void;
}

export function Actions({ name, title, model, object, print }: ActionsProps) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const source = useGrafanaSource(useSearch({ strict: false }).region);
  const mayMake = useMayChange("dashboard");
  const may = useMayChangeThis("dashboard", object?.spec) && object !== undefined;
  const mayLend = useMaySomewhere("developer");
  const [removing, setRemoving] = useState(false);
  const [hanging, setHanging] = useState(false);
  const hang = () => void navigate({ to: ".", search: (before) => ({ ...before, wall: true }) });
  const copied = object ? { of: name } : { built_in: name };
  const save = () => {
    // The owning project means nothing in an export.
    const { project: _, ...plain } = model;
    download(`${name}.json`, JSON.stringify(plain, null, 2), "application/json");
  };
  return (
    <>
      {may ? (
        <Button
          leftSection={<IconPencil size={16} aria-hidden />}
          onClick={() => void navigate({ to: ".", search: (before) => ({ ...before, edit: true }) })}
        >
          {t("action.edit")}
        </Button>
      ) : null}
      {mayMake && object === undefined ? (
        <ButtonLink to="/dashboards/add/new" search={copied}>
          {t("dashboards.copy")}
        </ButtonLink>
      ) : null}
      <Menu position="bottom-end" withinPortal>
        <Menu.Target>
          <Button variant="default" aria-label={t("dashboards.more")} px={10}>
            <IconDots size={18} aria-hidden />
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Item onClick={mayLend ? () => setHanging(true) : hang}>{t("shell.wall")}</Menu.Item>
          <Menu.Item onClick={print}>{t("dashboards.print")}</Menu.Item>
          <Menu.Item onClick={save}>{t("dashboards.export")}</Menu.Item>
          {boot.grafana ? (
            <Menu.Item
              component="a"
              href={address(`/grafana/${object ? "by-name" : "built-in"}/${name}`, {
                "var-wk_region": source,
              })}
              target="_blank"
              rel="noreferrer"
            >
              {t("dashboards.in_grafana")}
            </Menu.Item>
          ) : null}
          {object && mayMake ? (
            <Menu.Item onClick={() => void navigate({ to: "/dashboards/add/new", search: copied })}>
              {t("dashboards.copy")}
            </Menu.Item>
          ) : null}
          {object ? (
            <Menu.Item
              onClick={() => void navigate({ to: "/system/history", search: { kind: "dashboard", name } })}
            >
              {t("resource.history")}
            </Menu.Item>
          ) : null}
          {may ? <Menu.Item onClick={() => setRemoving(true)}>{t("action.delete")}</Menu.Item> : null}
        </Menu.Dropdown>
      </Menu>
      {hanging ? (
        <Suspense>
          <LazyShowOnWall
            page={object ? `dashboard/${name}` : `built-in/${name}`}
            title={title}
            close={() => setHanging(false)}
          />
        </Suspense>
      ) : null}
      {removing && object ? (
        <ApplyDialog
          title={t("dashboards.delete_title", { title })}
          documents={[{ kind: "dashboard", name, delete: true }]}
          said={t("dashboards.deleted", { title })}
          write={() => remove("dashboards", object)}
          close={() => setRemoving(false)}
          done={() => void navigate({ to: "/dashboards" })}
        />
      ) : null}
    </>
  );
}

/** The buttons that create and edit projects and departments. */
import { Button, Menu } from "@mantine/core";
import { IconChevronDown, IconPencil, IconPlus } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import type { ProjectHealth } from "../../api/types";
import { useMayChange } from "../../app/session";
import { download } from "../../parts/download";
import { reportOf } from "./csv";

const OwnershipPanel = lazy(() => import("./ProjectForm"));

/** Without `name`, it creates one. */
export function ProjectButton({ name }: { name?: string }) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  if (!useMayChange("project")) return null;
  const Icon = name ? IconPencil : IconPlus;
  return (
    <>
      <Button
        variant="default"
        size={name ? "sm" : "xs"}
        leftSection={<Icon size={16} aria-hidden />}
        onClick={() => setOpen(true)}
      >
        {t(name ? "action.edit" : "projects.form.new")}
      </Button>
      <Suspense>
        {isOpen ? <OwnershipPanel kind="project" name={name} close={() => setOpen(false)} /> : null}
      </Suspense>
    </>
  );
}

export function DepartmentsMenu() {
  const { t } = useTranslation();
  const may = useMayChange("department");
  const departments = useQuery({ ...objects("department"), enabled: may }).data?.items ?? [];
  const [open, setOpen] = useState<{ name?: string }>();
  if (!may) return null;
  return (
    <>
      <Menu position="bottom-end">
        <Menu.Target>
          <Button variant="default" size="xs" rightSection={<IconChevronDown size={15} aria-hidden />}>
            {t("projects.home.departments")}
          </Button>
        </Menu.Target>
        <Menu.Dropdown mah="60vh" style={{ overflowY: "auto" }}>
          <Menu.Item leftSection={<IconPlus size={15} aria-hidden />} onClick={() => setOpen({})}>
            {t("projects.form.new_department")}
          </Menu.Item>
          {departments.map((it) => (
            <Menu.Item
              key={it.name}
              leftSection={<IconPencil size={15} aria-hidden />}
              onClick={() => setOpen({ name: it.name })}
            >
              {titleOf(it)}
            </Menu.Item>
          ))}
        </Menu.Dropdown>
      </Menu>
      <Suspense>
        {open ? <OwnershipPanel kind="department" name={open.name} close={() => setOpen(undefined)} /> : null}
      </Suspense>
    </>
  );
}

export function ProjectsCsvButton({ projects }: { projects: ProjectHealth[] }) {
  const { t } = useTranslation();
  const file = `watchkeep-${new Date().toISOString().slice(0, 10)}.csv`;
  const save = () => download(file, reportOf(t, projects), "text/csv;charset=utf-8");
  return (
    <Button variant="default" size="xs" onClick={save}>
      {t("projects.home.csv")}
    </Button>
  );
}

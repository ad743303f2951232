/** The headings that sort the list. The server sorts, so the order holds across pages. */
import { Menu } from "@mantine/core";
import type { TFunction } from "i18next";
import type { Column } from "../../parts/LongTable";
import style from "./Monitors.module.css";

const resources = ["cpu", "memory", "disk"] as const;
const measured: readonly string[] = ["uptime", ...resources];
const fields = ["state", "name", "project", ...measured];

export interface Sorting {
  /** As `sort` in the API: a field, with `-` for descending. */
  value: string;
  change: (sort: string) => void;
}

const fieldOf = (sort: string) => sort.replace(/^-/, "");
export const validSort = (sort = "") => (fields.includes(fieldOf(sort)) ? sort : undefined);
export const isMeasured = (sort = "") => measured.includes(fieldOf(sort));

/** Leaves a column as it is if the server cannot sort by it. */
export function sortable(t: TFunction, column: Column, { value, change }: Sorting): Column {
  const direction = value.startsWith("-") ? "descending" : "ascending";
  const { key, head } = column;
  if (fields.includes(key)) {
    return {
      ...column,
      sorted: fieldOf(value) === key ? direction : undefined,
      head: (
        <button type="button" className={style.sort} onClick={() => change(value === key ? `-${key}` : key)}>
          {head}
        </button>
      ),
    };
  }
  if (key !== "usage") return column;
  const current = resources.find((it) => it === fieldOf(value));
  return {
    ...column,
    sorted: current ? direction : undefined,
    head: (
      <Menu position="bottom-start">
        <Menu.Target>
          <button type="button" className={style.sort}>
            {current ? t(`monitors.usage.${current}`) : head}
          </button>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Label>{t("monitors.sort_by")}</Menu.Label>
          {resources.map((it) => (
            <Menu.Item key={it} onClick={() => change(value === `-${it}` ? it : `-${it}`)}>
              {t(`monitors.usage.${it}`)}
            </Menu.Item>
          ))}
        </Menu.Dropdown>
      </Menu>
    ),
  };
}

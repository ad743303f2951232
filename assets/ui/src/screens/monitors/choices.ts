/** Everything that *Add monitor* offers. */
import {
  IconBrandWindows,
  IconDatabaseImport,
  IconPackage,
  IconTable,
  type TablerIcon,
} from "@tabler/icons-react";
import type { NavigateOptions } from "@tanstack/react-router";
import type { TFunction } from "i18next";
import type { Pack } from "../../api/packs";
import type { Kind } from "../../parts/kindWords";
import { kindOf } from "../packs/draft";
import { typeIcons } from "./typeIcons";

export const groupIcons = {
  database: typeIcons.database,
  service: typeIcons.service,
  network: typeIcons.device,
  application: typeIcons.application,
  list: IconTable,
};
export type Group = keyof typeof groupIcons;

export interface Choice {
  /** `undefined` for a top-level choice. */
  group: Group | undefined;
  icon: TablerIcon;
  title: string;
  about: string;
  /** Further search terms. */
  keywords: string;
  link: NavigateOptions;
  /** Whom to ask, if the user may not add it. */
  missingRight: string | undefined;
}

/** Packs offered at the top level, under their own name. */
const direct = { http: "website", windows: "windows", job: "job" } as const;
const isDirect = (name: string): name is keyof typeof direct => name in direct;

function groupOf({ name, type }: Pack): Group {
  if (type === "port" || type === "device" || name === "dns") return "network";
  return type === "database" || type === "application" ? type : "service";
}

export function allChoices(
  t: TFunction,
  packs: readonly Pack[],
  missingRight: (kind: Kind) => string | undefined,
): Choice[] {
  const own = (
    name: "website" | "machine" | "windows" | "job" | "target" | "many" | "exporter" | "source",
  ) => ({
    title: t(`monitors.choice.${name}`),
    about: t(`monitors.choice_help.${name}`),
  });
  const ofPack = (pack: Pack): Choice => ({
    group: isDirect(pack.name) ? undefined : groupOf(pack),
    icon: pack.name === "windows" ? IconBrandWindows : typeIcons[pack.type],
    ...(isDirect(pack.name) ? own(direct[pack.name]) : { title: pack.title, about: pack.about }),
    keywords: `${pack.name} ${pack.title} ${pack.about}`,
    link: { to: "/monitors/add/service/$pack", params: { pack: pack.name } },
    missingRight: missingRight(kindOf(pack)),
  });
  // Alert-only packs come with their first monitor.
  const offered = packs.filter((pack) => !pack.single);
  const named = (...names: string[]) =>
    names.flatMap((name) => offered.filter((it) => it.name === name)).map(ofPack);
  return [
    ...named("http"),
    {
      group: undefined,
      icon: typeIcons.machine,
      ...own("machine"),
      keywords: "host agent server node",
      link: { to: "/monitors/add/host" },
      missingRight: missingRight("token"),
    },
    ...named("windows", "job"),
    {
      group: undefined,
      icon: typeIcons.application,
      ...own("target"),
      keywords: "target prometheus",
      link: { to: "/monitors/add/target" },
      missingRight: missingRight("target"),
    },
    ...offered.filter(({ name }) => !isDirect(name)).map(ofPack),
    {
      group: "application",
      icon: IconPackage,
      ...own("exporter"),
      keywords: "exporter",
      link: { to: "/exporters/new" },
      missingRight: missingRight("exporter"),
    },
    {
      group: "list",
      icon: IconTable,
      ...own("many"),
      keywords: "import csv excel",
      link: { to: "/targets/add" },
      missingRight: missingRight("target"),
    },
    {
      group: "list",
      icon: IconDatabaseImport,
      ...own("source"),
      keywords: "source cmdb",
      link: { to: "/sources/new" },
      missingRight: missingRight("source"),
    },
  ];
}

/** First what the user may add, then those with the words in their title. */
export function matching(choices: readonly Choice[], text: string): Choice[] {
  const words = text.trim().toLowerCase().split(/\s+/);
  const has = (haystack: string) => words.every((word) => haystack.toLowerCase().includes(word));
  const found = choices.filter(({ title, about, keywords }) => has(`${title} ${about} ${keywords}`));
  const rank = ({ title, missingRight }: Choice) => (missingRight ? 0 : 2) + Number(has(title));
  return found.sort((a, b) => rank(b) - rank(a));
}

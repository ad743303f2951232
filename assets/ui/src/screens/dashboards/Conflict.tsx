/** Resolves a conflict between two people's edits of a dashboard. */
import { Button, Group, List, Stack, Text } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { Dashboard, Model } from "../../api/dashboards";
import { Ago } from "../../parts/Ago";
import { Dialog } from "../../parts/Dialog";
import { type Difference, differences, merged } from "../../parts/dashboard/difference";
import { editable } from "../../parts/dashboard/edit";
import style from "./Editing.module.css";

interface ConflictProps {
  /** The common base. */
  base: Model;
  mine: Model;
  theirs: Dashboard;
  close: () => void;
  /** Overwrites the saved version with this model. */
  keep: (model: Model) => void;
  discard: () => void;
}

export function Conflict({ base, mine, theirs, close, keep, discard }: ConflictProps) {
  const { t } = useTranslation();
  const other = useMemo(() => editable(theirs.spec), [theirs]);
  const both = useMemo(() => merged(base, mine, other), [base, mine, other]);
  return (
    <Dialog opened title={t("dashboards.conflict.title")} close={close} size={720}>
      <Stack>
        <Text size="sm">{t(both ? "dashboards.conflict.apart" : "dashboards.conflict.same")}</Text>
        <div className={style.versions}>
          <section className={style.version} aria-label={t("dashboards.conflict.mine")}>
            <h3>{t("dashboards.conflict.mine")}</h3>
            <Changes of={differences(base, mine)} />
          </section>
          <section className={style.version} aria-label={t("dashboards.conflict.theirs")}>
            <h3>{t("dashboards.conflict.theirs")}</h3>
            <Text size="sm" c="dimmed">
              {theirs.by} <Ago at={theirs.updated} focusable />
            </Text>
            <Changes of={differences(base, other)} />
          </section>
        </div>
        <Group justify="flex-end">
          <Button variant="default" onClick={discard}>
            {t("dashboards.conflict.take_theirs")}
          </Button>
          <Button variant="default" onClick={() => keep(mine)}>
            {t("dashboards.conflict.take_mine")}
          </Button>
          {both ? (
            <Button data-autofocus onClick={() => keep(both)}>
              {t("dashboards.conflict.take_both")}
            </Button>
          ) : null}
        </Group>
      </Stack>
    </Dialog>
  );
}

/** The number of changes named; the rest are counted. */
const NAMED = 12;

function Changes({ of }: { of: readonly Difference[] }) {
  const { t } = useTranslation();
  return (
    <List size="sm">
      {of.slice(0, NAMED).map(({ what, title }) => (
        <List.Item key={`${what} ${title}`}>
          {t(`dashboards.difference.${what}`, { title: title || t("dashboards.untitled") })}
        </List.Item>
      ))}
      {of.length > NAMED ? <List.Item>{t("review.more", { count: of.length - NAMED })}</List.Item> : null}
    </List>
  );
}

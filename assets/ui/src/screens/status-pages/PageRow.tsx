/** One status page, with its addresses. */
import { Anchor, Button, Group, Paper, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { remove } from "../../api/changes";
import type { StatusPageItem, StoredStatusPage } from "../../api/statusPages";
import { useMayChangeThis } from "../../app/session";
import { CopyButton } from "../../parts/Copy";
import { Fold } from "../../parts/Fold";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";

interface PageRowProps {
  page: StoredStatusPage;
  item: StatusPageItem;
  edit: () => void;
}

export function PageRow({ page, item, edit }: PageRowProps) {
  const { t } = useTranslation();
  const { save, busy, error } = useSave();
  const mayChange = useMayChangeThis("status-page", page.spec);
  const url = new URL(item.path, document.baseURI).href;
  const services = page.spec.groups.flatMap((group) => group.services);
  const addresses = [
    { name: t("kind.status-page"), path: "" },
    { name: "Atom", path: "feed.atom" },
    { name: "JSON", path: "status.json" },
    ...services.map(({ name }) => ({
      name: t("publish.badge", { name }),
      path: `badge.svg?${new URLSearchParams({ service: name })}`,
    })),
  ];
  return (
    <Paper withBorder p="sm" role="group" aria-label={item.title}>
      <Group justify="space-between">
        <Anchor href={url} target="_blank" rel="noreferrer" fw={600}>
          {item.title}
        </Anchor>
        {mayChange ? (
          <Group gap="xs">
            <Button size="xs" variant="default" onClick={edit}>
              {t("action.edit")}
            </Button>
            <Button
              size="xs"
              variant="default"
              loading={busy}
              onClick={() => void save(t("publish.deleted"), () => remove("status-pages", page))}
            >
              {t("action.delete")}
            </Button>
          </Group>
        ) : null}
      </Group>
      {error ? <ProblemBox error={error} /> : null}
      <Fold title={t("publish.addresses")}>
        {addresses.map(({ name, path }) => (
          <Group key={path} justify="space-between" wrap="nowrap">
            <Text size="sm" style={{ overflowWrap: "anywhere" }}>
              <b>{name}</b> {item.url + path}
            </Text>
            <CopyButton value={item.url + path} label={t("publish.copy", { name })} />
          </Group>
        ))}
      </Fold>
    </Paper>
  );
}

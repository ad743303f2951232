/** Wall links with their expiry, last use and a revoke button. */
import { Button, Text } from "@mantine/core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { endWallLink, type WallLink } from "../../api/walls";
import { Ago } from "../../parts/Ago";
import { ProblemBox } from "../../parts/Problem";
import { Table } from "../../parts/Table";
import { Until } from "../../parts/Until";

interface LinkTableProps {
  links: readonly WallLink[];
  /** Lists several pages and people, so it also shows which page and who. */
  isWhole?: boolean;
}

export function LinkTable({ links, isWhole = false }: LinkTableProps) {
  const { t } = useTranslation();
  return (
    <Table
      label={t("wall.links")}
      head={
        <tr>
          <th>{t("wall.column.screen")}</th>
          <th>{t("wall.column.ends")}</th>
          <th>{t("wall.column.last")}</th>
          <th>{t("wall.column.actions")}</th>
        </tr>
      }
    >
      {links.map((link) => (
        <Row key={link.name} link={link} isWhole={isWhole} />
      ))}
    </Table>
  );
}

function Row({ link, isWhole }: { link: WallLink; isWhole: boolean }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const { name, title, page, scope, by, live, expires, last, from } = link;
  const end = useMutation({
    mutationFn: () => endWallLink(name),
    onSettled: () => queries.invalidateQueries({ queryKey: ["tokens"] }),
  });
  const about = [...(isWhole ? [page, by] : []), ...scope].join(" · ");
  return (
    <tr>
      <td>
        <b>{title}</b>
        {about ? (
          <Text size="xs" c="dimmed">
            {about}
          </Text>
        ) : null}
        {end.error ? <ProblemBox error={end.error} /> : null}
      </td>
      <td data-nowrap>{live && expires ? <Until at={expires} /> : t("wall.over")}</td>
      <td data-nowrap title={from.join(", ")}>
        <Ago at={last} />
      </td>
      <td>
        <Button
          size="compact-sm"
          variant="default"
          loading={end.isPending}
          aria-label={t("wall.end_of", { title })}
          onClick={() => end.mutate()}
        >
          {t("wall.end")}
        </Button>
      </td>
    </tr>
  );
}

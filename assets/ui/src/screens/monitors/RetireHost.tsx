/** Removes a machine, and those of its monitors, jobs, exporters and secrets that stay checked. */

import { Button, Checkbox, Group, Stack, Text } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Change } from "../../api/changes";
import { get } from "../../api/http";
import type { Of } from "../../api/types";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { CopyButton } from "../../parts/Copy";
import { Dialog } from "../../parts/Dialog";
import { useKindWords } from "../../parts/kindWords";
import { ProblemBox } from "../../parts/Problem";

const UNINSTALL = "watchkeep agent uninstall";

type Retirement = Of<"Retirement", { documents: Change[] }>;

interface RetireHostProps {
  host: string;
  /** What people call it. */
  name: string;
  warning?: ReactNode;
  onConfirm: () => void;
  close: () => void;
  done: () => void;
}

export function RetireHost({ host, name, warning, onConfirm, close, done }: RetireHostProps) {
  const { t } = useTranslation();
  const { called } = useKindWords();
  const [keep, setKeep] = useState<string[]>([]);
  const [documents, setDocuments] = useState<Change[]>();
  const { data, error, isPlaceholderData } = useQuery({
    queryKey: ["retirement", host, keep],
    queryFn: ({ signal }): Promise<Retirement> =>
      get("/api/v1/hosts/{name}/retirement", {
        path: { name: host },
        params: { keep: keep.join(",") },
        signal,
      }),
    placeholderData: keepPreviousData,
    enabled: !documents,
    gcTime: 0,
  });
  const title = t("monitors.remove_title", { name });
  if (documents) {
    const said = t("monitors.removed", { name });
    return <ApplyDialog title={title} documents={documents} said={said} close={close} done={done} />;
  }
  const confirm = () => {
    onConfirm();
    setDocuments(data?.documents);
  };
  return (
    <Dialog opened title={title} close={close}>
      <Stack gap="sm" style={{ overflowWrap: "anywhere" }}>
        <Text size="sm">{t("monitors.remove_words.host", { source: name })}</Text>
        {warning}
        {data?.items.length ? <Text size="sm">{t("monitors.retire_items")}</Text> : null}
        {data?.items.map((item) => {
          const key = `${item.kind}/${item.name}`;
          const isChosen = !keep.includes(key);
          const monitors = item.monitors.join(", ");
          const label = monitors ? (item.shared ? item.name : monitors) : called(item.kind, item.name);
          return (
            <Checkbox
              key={key}
              label={[label, ...item.projects].join(" · ")}
              description={item.shared ? t("monitors.retire_shared", { monitors }) : undefined}
              checked={isChosen && !item.kept}
              disabled={isChosen && item.kept && !isPlaceholderData}
              onChange={() => setKeep(isChosen ? [...keep, key] : keep.filter((it) => it !== key))}
            />
          );
        })}
        <Text size="sm">{t("monitors.retire_agent")}</Text>
        <Group gap="xs">
          <code>{UNINSTALL}</code>
          <CopyButton value={UNINSTALL} />
        </Group>
        {error ? <ProblemBox error={error} title={t("review.failed")} /> : null}
        <Group justify="flex-end">
          <Button variant="default" onClick={close}>
            {t("action.cancel")}
          </Button>
          <Button disabled={!data || isPlaceholderData} onClick={confirm}>
            {t("monitors.remove")}
          </Button>
        </Group>
      </Stack>
    </Dialog>
  );
}

/** Who did what, newest first: changes, which can be compared and reverted, and the rest of the audit log. */
import { Button, Group, Select, TextInput } from "@mantine/core";
import { useDebouncedCallback } from "@mantine/hooks";
import { IconArrowsDiff, IconDownload, IconHistoryOff } from "@tabler/icons-react";
import { useInfiniteQuery } from "@tanstack/react-query";
import { getRouteApi, Outlet } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type ActivityFilter, activity, exportAddress } from "../../api/audit";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { kinds, useKindWords } from "../../parts/kindWords";
import { Loading } from "../../parts/Loading";
import { CloseLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { Compare } from "./Compare";
import { HistoryList } from "./HistoryList";
import { RecordPanel } from "./RecordPanel";
import { Verify } from "./Verify";
import { useVerbWords, verbs } from "./verbWords";

const route = getRouteApi("/system/history");

export function History() {
  const { t } = useTranslation();
  const search = route.useSearch();
  const { record, rev, against } = search;
  const navigate = route.useNavigate();
  const isAdmin = useMayEverywhere("admin");
  const query = useInfiniteQuery(activity(search));
  const items = query.data?.pages.flatMap((page) => page.items) ?? [];
  const [chosen, setChosen] = useState<string[]>([]);
  const close = () =>
    void navigate({
      to: ".",
      search: (old) => ({ ...old, record: undefined, rev: undefined, against: undefined }),
    });
  const compare = (pair: readonly string[]) => {
    const [older, newer] = [...pair].sort((a, b) => Number(a) - Number(b));
    void navigate({ to: ".", search: (old) => ({ ...old, rev: newer, against: older }) });
  };
  const toggle = (revision: string) =>
    setChosen((old) =>
      old.includes(revision) ? old.filter((each) => each !== revision) : [...old.slice(-1), revision],
    );

  const actions = (
    <>
      <Button
        variant="default"
        leftSection={<IconArrowsDiff size={16} aria-hidden />}
        disabled={chosen.length !== 2}
        title={chosen.length === 2 ? "" : t("history.choose_two")}
        onClick={() => compare(chosen)}
      >
        {t("history.compare")}
      </Button>
      {isAdmin ? (
        <Button
          component="a"
          href={exportAddress()}
          download="watchkeep-audit.jsonl"
          variant="default"
          leftSection={<IconDownload size={16} aria-hidden />}
        >
          {t("history.export")}
        </Button>
      ) : null}
      {isAdmin ? <Verify /> : null}
    </>
  );
  return (
    <Page title={t("nav.history")} lead={t("history.lead")} actions={actions}>
      <Filters />
      <Stale query={query} title={t("history.failed")} />
      <Card flush>
        {query.isPending ? (
          <Loading rows={8} />
        ) : items.length > 0 || query.hasNextPage ? (
          <HistoryList items={items} busy={query.isPlaceholderData} chosen={chosen} toggle={toggle} />
        ) : query.error ? null : (
          <Empty icon={IconHistoryOff} title={t("history.none")} />
        )}
      </Card>
      {query.hasNextPage ? (
        <Group>
          <Button
            variant="default"
            loading={query.isFetchingNextPage}
            onClick={() => void query.fetchNextPage()}
          >
            {t("history.older")}
          </Button>
        </Group>
      ) : null}
      {rev && against ? <Compare revision={rev} against={against} close={close} /> : null}
      {record ? <RecordPanel seq={record} close={close} /> : null}
      <Outlet />
    </Page>
  );
}

function Filters() {
  const { t } = useTranslation();
  const { word } = useKindWords();
  const verbWord = useVerbWords();
  const { q, kind, name, by, verb, outcome } = route.useSearch();
  const navigate = route.useNavigate();
  const filter = (change: ActivityFilter) =>
    void navigate({ to: ".", search: (old) => ({ ...old, ...change }), replace: true });
  const select = {
    clearable: true,
    clearButtonProps: { "aria-label": t("action.clear") },
    searchable: true,
    w: 210,
  };
  return (
    <Group gap="sm">
      <SearchBox label={t("history.search")} value={q ?? ""} search={(text) => filter({ q: text })} />
      <Select
        {...select}
        aria-label={t("history.filter_verb")}
        placeholder={t("history.changes")}
        data={["all", ...verbs].map((value) => ({
          value,
          label: value === "all" ? t("history.everything") : verbWord(value),
        }))}
        value={verb ?? null}
        onChange={(value) => filter({ verb: value ?? undefined, outcome: value ? outcome : undefined })}
      />
      <Select
        {...select}
        aria-label={t("history.filter_outcome")}
        placeholder={t("history.any_outcome")}
        data={[
          { value: "done", label: t("history.outcome.done") },
          { value: "refused", label: t("history.outcome.refused") },
        ]}
        value={outcome ?? null}
        onChange={(value) => filter({ outcome: value ?? undefined, verb: verb ?? "all" })}
        w={150}
      />
      <Select
        {...select}
        aria-label={t("history.filter_kind")}
        placeholder={t("history.any_kind")}
        data={kinds.map((value) => ({ value, label: word(value) }))}
        value={kind ?? null}
        onChange={(value) => filter({ kind: value ?? "", name: "" })}
      />
      <By value={by ?? ""} change={(value) => filter({ by: value })} />
      {name ? (
        <Group gap={4}>
          {t("history.only", { object: [kind ? word(kind) : "", name].filter(Boolean).join(" ") })}
          <CloseLink to="/system/history" search={{ verb }} aria-label={t("history.all")} />
        </Group>
      ) : null}
    </Group>
  );
}

/** The account filter, debounced. */
function By({ value, change }: { value: string; change: (value: string) => void }) {
  const { t } = useTranslation();
  const [text, setText] = useState(value);
  const later = useDebouncedCallback(change, 250);
  return (
    <TextInput
      aria-label={t("history.filter_by")}
      placeholder={t("history.any_by")}
      w={160}
      value={text}
      onChange={(event) => {
        setText(event.currentTarget.value);
        later(event.currentTarget.value.trim());
      }}
    />
  );
}

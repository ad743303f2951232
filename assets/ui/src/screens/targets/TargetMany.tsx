/** Many targets at once: paste or choose a file, see every row, correct the bad ones, apply the good. */
import { Autocomplete, Button, FileButton, Group, List, Textarea, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { IconDownload, IconUpload } from "@tabler/icons-react";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import type { TFunction } from "i18next";
import { type DragEvent, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { fileSource, readFiles, type Source, textOf, textSource, type Usual } from "../../api/import";
import { projects, scrapeJobs } from "../../api/queries";
import { useScope } from "../../app/useScope";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { download } from "../../parts/download";
import { NeedsRight } from "../../parts/NeedsRight";
import { Page } from "../../parts/Page";
import { ProblemBox } from "../../parts/Problem";
import { WhoGetsByProject } from "../recipients/lazy";
import { defaultProject } from "./draft";
import { documentsOf, notesOf, rowsOf } from "./many";
import { RowTable } from "./RowTable";
import style from "./Targets.module.css";

const example =
  "address,port,job,project,rack\ndb01.example,9104,mysql,payments,a1\nweb[01-20].example,9100,node,web-shop,\n";

/** Defaults for rows that omit a field. */
type Given = Required<Omit<Usual, "project" | "old_host">> & Usual;

export function TargetMany() {
  const { t } = useTranslation();
  return (
    <Page title={t("targets.many.title")} lead={t("targets.many.lead")}>
      <NeedsRight kind="target" onPage>
        <Many />
      </NeedsRight>
    </Page>
  );
}

function Many() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const scope = useScope();
  const jobs = (useQuery(scrapeJobs()).data?.items ?? []).map((job) => job.name);
  const all = useQuery(projects()).data;
  const known = (all?.items ?? []).map((project) => project.name);
  const [entered, setUsual] = useState<Given>({
    job: "",
    project: scope.project,
    port: "",
  });
  const project = entered.project ?? defaultProject(known, all !== undefined);
  const usual = useMemo(() => ({ ...entered, project }), [entered, project]);
  const [{ text, edition }, setWritten] = useState({ text: "", edition: 0 });
  /** The rows below do not match the new text until it has been parsed again. */
  const setText = (text: string) => setWritten((before) => ({ text, edition: before.edition + 1 }));
  /** Instead of the text: a spreadsheet, or a file in an old code page. */
  const [file, setFile] = useState<Source | null>(null);
  const [asking, setAsking] = useState(false);
  const typed = useMemo(() => ({ text, edition, file, usual }), [text, edition, file, usual]);
  const [settled] = useDebouncedValue(typed, 250);
  const reading = useQuery({
    queryKey: ["import", "targets", settled],
    queryFn: async ({ signal }) => ({
      answer: await readFiles([settled.file ?? textSource("list", settled.text)], settled.usual, signal),
      of: settled,
    }),
    enabled: settled.file !== null || settled.text.trim() !== "",
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  });
  const read = file === null && text.trim() === "" ? undefined : reading.data;
  const result = read?.answer;
  const sameLines = read?.of.edition === edition;
  const rows = useMemo(
    () => (read ? rowsOf(read.answer, read.of.file ? "" : sameLines ? text : read.of.text) : []),
    [read, sameLines, text],
  );
  const bad = rows.filter((row) => row.fault !== undefined);
  const documents = useMemo(() => (asking && result ? documentsOf(result) : []), [asking, result]);
  const addresses = rows.reduce((sum, row) => sum + row.addresses.length, 0);
  const good = rows.length - bad.length;
  const rowProjects = [...new Set(rows.map((row) => row.project).filter(Boolean))];
  const notes = result ? notesOf(result) : [];

  const correct = (line: number, raw: string) =>
    setWritten((before) => ({
      ...before,
      text: before.text
        .split(/\r?\n/)
        .map((each, at) => (at + 1 === line ? raw : each))
        .join("\n"),
    }));
  const take = async (chosen: File | null | undefined) => {
    if (!chosen) return;
    const source = await fileSource(chosen);
    const found = textOf(source);
    setFile(found === undefined ? source : null);
    setText(found ?? "");
  };
  const drop = (event: DragEvent) => {
    event.preventDefault();
    void take(event.dataTransfer.files[0]);
  };
  const done = () => {
    setAsking(false);
    if (bad.length === 0 || file) return void navigate({ to: "/monitors" });
    setText(bad.map((row) => row.raw).join("\n"));
  };

  return (
    <>
      <Card>
        <UsualFields usual={usual} change={setUsual} jobs={jobs} projects={known} />
        <Textarea
          mt="md"
          label={t("targets.many.text")}
          description={t("targets.many.text_help")}
          placeholder={"10.0.0.5:9100\ndb[01-20].lan rack=a1\n10.0.0.0/28"}
          autosize
          minRows={6}
          maxRows={14}
          spellCheck={false}
          styles={{ input: { fontFamily: "var(--mantine-font-family-monospace)", fontSize: 13 } }}
          value={text}
          onChange={(event) => {
            setFile(null);
            setText(event.currentTarget.value);
          }}
          onDrop={drop}
          onDragOver={(event) => event.preventDefault()}
          data-autofocus
        />
        <Files take={take} name={file?.name} />
      </Card>
      {reading.error ? <ProblemBox error={reading.error} title={t("targets.many.unread")} /> : null}
      {notes.length > 0 ? (
        <List size="sm" c="dimmed">
          {notes.slice(0, 12).map((note) => (
            <List.Item key={note}>{note}</List.Item>
          ))}
        </List>
      ) : null}
      {rows.length === 0 ? null : (
        <Card
          title={t("targets.many.rows", { count: rows.length })}
          note={[
            t("targets.many.good", { count: addresses }),
            bad.length > 0 ? t("targets.many.bad", { count: bad.length }) : "",
          ].join(" ")}
          flush
        >
          <RowTable rows={rows} correct={file ? undefined : correct} current={sameLines} />
        </Card>
      )}
      <Group justify="flex-end">
        <Button variant="default" onClick={() => void navigate({ to: "/monitors" })}>
          {t("action.cancel")}
        </Button>
        <Button disabled={good === 0 || reading.isFetching} onClick={() => setAsking(true)}>
          {t("targets.many.review", { count: good })}
        </Button>
      </Group>
      {rowProjects.length > 0 ? <WhoGetsByProject projects={rowProjects} /> : null}
      {asking ? (
        <ApplyDialog
          confirm
          title={t("targets.many.applying", { count: good })}
          documents={documents}
          words={wordsOf(t, documents, bad.length)}
          said={t("targets.many.done", { count: good })}
          close={() => setAsking(false)}
          done={done}
        />
      ) : null}
    </>
  );
}

interface UsualFieldsProps {
  usual: Given;
  change: (usual: Given) => void;
  jobs: string[];
  projects: string[];
}

function UsualFields({ usual, change, jobs, projects }: UsualFieldsProps) {
  const { t } = useTranslation();
  return (
    <div className={style.usual}>
      <Autocomplete
        label={t("targets.form.job")}
        description={t("targets.many.usual")}
        placeholder={t("targets.many.no_job")}
        data={jobs}
        value={usual.job}
        onChange={(job) => change({ ...usual, job: job.trim() })}
      />
      <Autocomplete
        label={t("dimension.project")}
        description={t("targets.many.usual")}
        data={projects}
        value={usual.project}
        onChange={(project) => change({ ...usual, project: project.trim() })}
      />
      <TextInput
        label={t("targets.many.port")}
        description={t("targets.many.port_help")}
        inputMode="numeric"
        value={usual.port}
        onChange={(event) => change({ ...usual, port: event.currentTarget.value.trim() })}
      />
    </div>
  );
}

interface FilesProps {
  take: (chosen: File | null) => Promise<void>;
  /** The name of the file used instead of the text. */
  name: string | undefined;
}

function Files({ take, name }: FilesProps) {
  const { t } = useTranslation();
  return (
    <Group mt="xs" gap="xs">
      <FileButton
        accept=".csv,.tsv,.txt,.xlsx,.json,.yml,.yaml,text/csv,text/plain"
        onChange={(chosen) => void take(chosen)}
      >
        {(props) => (
          <Button
            {...props}
            size="compact-sm"
            variant="default"
            leftSection={<IconUpload size={14} aria-hidden />}
          >
            {t("targets.many.choose")}
          </Button>
        )}
      </FileButton>
      <Button
        size="compact-sm"
        variant="subtle"
        leftSection={<IconDownload size={14} aria-hidden />}
        onClick={() => download("targets.csv", example, "text/csv")}
      >
        {t("targets.many.example")}
      </Button>
      {name === undefined ? null : <span>{t("targets.many.file", { name })}</span>}
    </Group>
  );
}

function wordsOf(t: TFunction, documents: { kind: string; name: string }[], bad: number): string[] {
  const of = (kind: string) => documents.filter((each) => each.kind === kind);
  const [fresh, jobs] = [of("project"), of("scrape-job")];
  const names = (list: { name: string }[]) => list.map((each) => each.name).join(", ");
  return [
    t("targets.many.word_targets", { count: of("target").length }),
    ...(fresh.length > 0 ? [t("targets.many.word_projects", { names: names(fresh) })] : []),
    ...(jobs.length > 0 ? [t("targets.many.word_jobs", { names: names(jobs) })] : []),
    ...(bad > 0 ? [t("targets.many.word_bad", { count: bad })] : []),
  ];
}

/** Reports that are sent every week or month: `settings.reports` as a form. */
import { Autocomplete, Button, Fieldset, Group, NativeSelect, Stack, Text, TextInput } from "@mantine/core";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { call } from "../../api/http";
import { type Objects, objects } from "../../api/objects";
import type { Defaulted, Schemas } from "../../api/types";
import { known } from "../../app/i18n";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect, ObjectsSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { StartAgain } from "../../parts/form/StartAgain";
import { useEditConflict } from "../../parts/form/useEditConflict";
import { Loading } from "../../parts/Loading";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { ownZone, zones } from "../../parts/zones";
import { settingsWith } from "../first/settings";
import { GROUPINGS, type Grouping } from "./rows";

const SCHEDULES = ["weekly", "monthly"] as const;
const MORNING = "08:00";

type Scheduled = Defaulted<Schemas["ScheduledReport"], "time" | "group_by">;

interface SchedulesProps {
  /** The grouping of a new one. */
  by: Grouping;
  close: () => void;
}

export function Schedules(props: SchedulesProps) {
  const { t } = useTranslation();
  const query = useQuery(objects("settings"));
  return (
    <Dialog opened title={t("report.send.title")} close={props.close} size={620}>
      <Stale query={query} title={t("list.failed")} />
      {query.data ? (
        <StartAgain>
          <Form existing={query.data.items[0]} {...props} />
        </StartAgain>
      ) : query.error ? null : (
        <Loading rows={4} />
      )}
    </Dialog>
  );
}

function Form({ existing, by, close }: SchedulesProps & { existing: Objects["settings"] | undefined }) {
  const { t, i18n } = useTranslation();
  const blank = (): Scheduled => ({
    receiver: "",
    schedule: "weekly",
    time: MORNING,
    location: ownZone(),
    group_by: by,
    language: known(i18n.language),
  });
  const declared = existing?.spec.reports;
  const [rows, setRows] = useState(() =>
    (declared?.length ? declared : [blank()]).map((report, key) => ({ key, report })),
  );
  const [isSaving, setSaving] = useState(false);
  const reports = rows.map(({ report }) => report).filter(({ receiver }) => receiver !== "");
  const written = settingsWith(existing, { reports: reports.length === 0 ? undefined : reports });
  const { document, notice, decided } = useEditConflict(existing, written);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (decided()) setSaving(true);
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {notice}
        <Text size="sm">{t("report.send.about")}</Text>
        {rows.map(({ key, report }, at) => (
          <Fieldset key={key} legend={t("report.send.legend", { number: at + 1 })}>
            <Fields
              report={report}
              change={(part) => setRows(rows.with(at, { key, report: { ...report, ...part } }))}
              remove={() => setRows(rows.toSpliced(at, 1))}
            />
          </Fieldset>
        ))}
        <Group justify="space-between">
          <Button
            variant="subtle"
            onClick={() => setRows([...rows, { key: (rows.at(-1)?.key ?? 0) + 1, report: blank() }])}
          >
            {t("report.send.add")}
          </Button>
          <FormButtons cancel={close} />
        </Group>
      </Stack>
      {isSaving ? (
        <ApplyDialog
          title={t("report.send.title")}
          documents={[document]}
          said={t("report.send.saved")}
          close={() => setSaving(false)}
          done={close}
        />
      ) : null}
    </form>
  );
}

interface FieldsProps {
  report: Scheduled;
  change: (part: Partial<Scheduled>) => void;
  remove: () => void;
}

function Fields({ report, change, remove }: FieldsProps) {
  const { t } = useTranslation();
  const test = useMutation({ mutationFn: () => call("POST", "/api/v1/reports/test", { body: { report } }) });
  return (
    <Stack gap="sm">
      <Row>
        <ObjectSelect
          kind="receiver"
          label={t("report.send.receiver")}
          value={report.receiver}
          change={(receiver) => change({ receiver })}
        />
        <NativeSelect
          label={t("report.send.schedule")}
          value={report.schedule}
          onChange={({ currentTarget: { value } }) => change({ schedule: value as Scheduled["schedule"] })}
          data={SCHEDULES.map((value) => ({ value, label: t(`report.send.every.${value}`) }))}
        />
      </Row>
      <Row>
        <TextInput
          type="time"
          label={t("report.send.time")}
          value={report.time ?? MORNING}
          onChange={({ currentTarget: { value } }) => change({ time: value || MORNING })}
        />
        <Autocomplete
          label={t("report.send.zone")}
          data={zones()}
          limit={50}
          value={report.location ?? ""}
          onChange={(location) => change({ location })}
        />
      </Row>
      <Row>
        <ObjectsSelect
          kind="project"
          label={t("report.send.projects")}
          placeholder={t("report.send.all_projects")}
          value={report.projects ?? []}
          change={(projects) => change({ projects })}
        />
        <NativeSelect
          label={t("report.group_by")}
          value={report.group_by ?? "department"}
          onChange={({ currentTarget: { value } }) => change({ group_by: value as Grouping })}
          data={GROUPINGS.map((value) => ({ value, label: t(`report.by.${value}`) }))}
        />
      </Row>
      {test.error ? <ProblemBox error={test.error} title={t("report.send.failed")} /> : null}
      <Group gap="xs">
        <Button
          variant="default"
          size="xs"
          disabled={report.receiver === ""}
          loading={test.isPending}
          onClick={() => test.mutate()}
        >
          {t("report.send.now")}
        </Button>
        <Button variant="default" size="xs" onClick={remove}>
          {t("report.send.remove")}
        </Button>
        <Text size="sm" role="status">
          {test.isSuccess ? t("report.send.queued") : null}
        </Text>
      </Group>
    </Stack>
  );
}

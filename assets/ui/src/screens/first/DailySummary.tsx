/** The daily summary for managers: `settings.daily_summary` as a form. */
import { Autocomplete, Checkbox, Stack, Text, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Objects, objects } from "../../api/objects";
import type { Schemas } from "../../api/types";
import { known } from "../../app/i18n";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { StartAgain } from "../../parts/form/StartAgain";
import { useEditConflict } from "../../parts/form/useEditConflict";
import { Loading } from "../../parts/Loading";
import { Stale } from "../../parts/Stale";
import { ownZone, zones } from "../../parts/zones";
import { settingsWith } from "./settings";

/** The value in the settings. */
const MORNING = "08:00";

export function DailySummary({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const query = useQuery(objects("settings"));
  return (
    <Dialog opened title={t("first.daily.title")} close={close} size={560}>
      <Stale query={query} title={t("list.failed")} />
      {query.data ? (
        <StartAgain>
          <Form existing={query.data.items[0]} close={close} />
        </StartAgain>
      ) : query.error ? null : (
        <Loading rows={4} />
      )}
    </Dialog>
  );
}

function Form({ existing, close }: { existing: Objects["settings"] | undefined; close: () => void }) {
  const { t, i18n } = useTranslation();
  const declared = existing?.spec.daily_summary;
  const [receiver, setReceiver] = useState(declared?.receiver ?? "");
  const [time, setTime] = useState(declared?.time ?? MORNING);
  const [location, setLocation] = useState(declared ? (declared.location ?? "UTC") : ownZone());
  const [always, setAlways] = useState(declared?.always ?? false);
  const [dialogOpen, setDialogOpen] = useState(false);
  const summary: Schemas["DailySummary"] = {
    receiver,
    time,
    location,
    ...(always ? { always } : {}),
    language: declared?.language ?? known(i18n.language),
  };
  const written = settingsWith(existing, { daily_summary: receiver === "" ? undefined : summary });
  const { document, notice, decided } = useEditConflict(existing, written);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (decided()) setDialogOpen(true);
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {notice}
        <Text size="sm">{t("first.daily.about")}</Text>
        <ObjectSelect
          kind="receiver"
          label={t("first.daily.receiver")}
          value={receiver}
          change={setReceiver}
          optional
        />
        <Text size="xs" c="dimmed">
          {t("first.daily.receiver_help")}
        </Text>
        <Row>
          <TextInput
            type="time"
            label={t("first.daily.time")}
            value={time}
            onChange={({ currentTarget: { value } }) => setTime(value || MORNING)}
          />
          <Autocomplete
            label={t("first.daily.zone")}
            data={zones()}
            limit={50}
            value={location}
            onChange={setLocation}
          />
        </Row>
        <Checkbox
          label={t("first.daily.always")}
          checked={always}
          onChange={({ currentTarget: { checked } }) => setAlways(checked)}
        />
        <FormButtons cancel={close} />
      </Stack>
      {dialogOpen ? (
        <ApplyDialog
          title={t("first.daily.title")}
          documents={[document]}
          said={t("first.daily.said")}
          close={() => setDialogOpen(false)}
          done={close}
        />
      ) : null}
    </form>
  );
}

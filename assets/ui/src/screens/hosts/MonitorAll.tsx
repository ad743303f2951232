/** Accepts the offers of a host in one dialog. Those that the server refuses stay in it, with the reason. */
import { Button, Checkbox, Code, Group, PasswordInput, Stack, Text, TextInput } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { monitor, type PackField } from "../../api/packs";
import { known } from "../../app/i18n";
import { Dialog } from "../../parts/Dialog";
import { ProblemBox } from "../../parts/Problem";
import { type Draft, draftOf, filledOf, textOf } from "../packs/draft";
import { fillOf, keyOf, type Offer, titleOf } from "./offers";

/** What a server in a container needs, by pack. The agent connects from the container's network. */
const PREPARATION: Record<string, (user: string) => string> = {
  postgres: (user) => `CREATE USER "${user}" WITH PASSWORD 'PASSWORD';\nGRANT pg_monitor TO "${user}";`,
  mysqld: (user) =>
    `CREATE USER '${user}'@'%' IDENTIFIED BY 'PASSWORD';\nGRANT PROCESS, REPLICATION CLIENT /*M!100509 , SLAVE MONITOR */ ON *.* TO '${user}'@'%';`,
  nginx: () => "server { listen 8080; location = /stub_status { stub_status; } }",
};

interface Entry {
  offer: Offer;
  draft: Draft;
  isChosen: boolean;
  error?: unknown;
}

interface MonitorAllProps {
  host: string;
  project: string | undefined;
  offers: readonly Offer[];
  close: () => void;
}

export function MonitorAll({ host, project, offers, close }: MonitorAllProps) {
  const { t, i18n } = useTranslation();
  const queries = useQueryClient();
  const [busy, setBusy] = useState(false);
  const [entries, setEntries] = useState(() =>
    offers.map((offer): Entry => {
      // An exporter without a project of its own follows its host. A target needs one.
      const followsHost = offer.pack.fields.some(({ type, optional }) => type === "project" && optional);
      const fill = fillOf({ ...offer.values, ...(project && !followsHost ? { project } : {}) });
      return { offer, draft: draftOf(offer.pack, { host, fill }), isChosen: true };
    }),
  );
  const chosen = entries.filter((it) => it.isChosen);
  const submit = async (event: FormEvent) => {
    event.preventDefault();
    setBusy(true);
    const refused: Entry[] = [];
    // One after the other, since two services of a pack would both create its dashboard.
    for (const entry of chosen) {
      const { pack } = entry.offer;
      try {
        await monitor(pack.name, filledOf(pack, entry.draft), known(i18n.language), "");
      } catch (error) {
        refused.push({ ...entry, error });
      }
    }
    void queries.invalidateQueries();
    setBusy(false);
    if (refused.length === 0) close();
    else setEntries(refused);
  };
  return (
    <Dialog opened title={t("hosts.monitor_all_on", { host })} close={close} size={560}>
      <form onSubmit={(event) => void submit(event)}>
        <Stack gap="lg">
          {entries.map((entry) => (
            <Service
              key={keyOf(entry.offer)}
              entry={entry}
              change={(next) => setEntries((all) => all.map((it) => (it.offer === next.offer ? next : it)))}
            />
          ))}
          <Group justify="flex-end">
            <Button variant="default" onClick={close}>
              {t("action.cancel")}
            </Button>
            <Button type="submit" loading={busy} disabled={chosen.length === 0}>
              {t("hosts.monitor_chosen")}
            </Button>
          </Group>
        </Stack>
      </form>
    </Dialog>
  );
}

/** The address, the login, and whatever else has no default. */
function isShown({ name, type, optional, advanced, default: usual }: PackField): boolean {
  if (advanced || type === "hosts" || type === "project") return false;
  return type === "secret" || name === "address" || name === "user" || (!optional && usual === "");
}

function Service({ entry, change }: { entry: Entry; change: (entry: Entry) => void }) {
  const { t } = useTranslation();
  const { offer, draft, isChosen, error } = entry;
  const preparation = isChosen && offer.container && PREPARATION[offer.pack.name]?.(textOf(draft, "user"));
  const input = ({ name, type, title, optional }: PackField) => {
    const props = {
      label: title,
      value: textOf(draft, name),
      required: !optional,
      onChange: (event: FormEvent<HTMLInputElement>) =>
        change({ ...entry, draft: { ...draft, [name]: event.currentTarget.value } }),
    };
    return type === "secret" ? (
      <PasswordInput
        key={name}
        {...props}
        autoComplete="new-password"
        visibilityToggleButtonProps={{ "aria-label": t("form.show_password") }}
      />
    ) : (
      <TextInput key={name} {...props} autoComplete="off" />
    );
  };
  return (
    <Stack gap="xs" role="group" aria-label={titleOf(offer)}>
      <Checkbox
        fw={600}
        label={titleOf(offer)}
        checked={isChosen}
        onChange={() => change({ ...entry, isChosen: !isChosen })}
      />
      {isChosen ? offer.pack.fields.filter(isShown).map(input) : null}
      {preparation ? (
        <>
          <Text size="sm">{t("hosts.preparation")}</Text>
          <Code block style={{ whiteSpace: "pre-wrap" }}>
            {preparation}
          </Code>
        </>
      ) : null}
      {error ? <ProblemBox error={error} /> : null}
    </Stack>
  );
}

/** The login and certificate of an endpoint, and a test that says what is recognised on it. */
import { Alert, Button, Checkbox, Group, PasswordInput, Stack, Textarea, TextInput } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { tryEndpoint } from "../../api/packs";
import { Fold } from "../../parts/Fold";
import { ProblemBox } from "../../parts/Problem";
import { type Draft, requestsOf, type Scrape } from "./draft";

interface EndpointAccessProps {
  draft: Draft;
  set: (change: Partial<Draft>) => void;
  /** The password is missing. */
  error: string | undefined;
}

export function EndpointAccess({ draft, set, error }: EndpointAccessProps) {
  const { t } = useTranslation();
  const { scrape = {}, password = "" } = draft;
  const { username = "", password_secret = "" } = scrape.basic_auth ?? {};
  const change = (part: Scrape) => set({ scrape: { ...scrape, ...part } });
  const isOpen = username !== "" || Boolean(scrape.ca || scrape.insecure_skip_verify);
  return (
    <>
      <Fold
        key={`${draft.addresses.length} ${Boolean(error)}`}
        title={t("targets.form.access")}
        open={isOpen}
      >
        <Stack gap="xs">
          <Group grow align="flex-start">
            <TextInput
              label={t("targets.form.user")}
              autoComplete="off"
              value={username}
              onChange={({ currentTarget: { value } }) =>
                change({ basic_auth: { username: value, password_secret } })
              }
            />
            <PasswordInput
              id="target-password"
              label={t("targets.form.password")}
              autoComplete="new-password"
              placeholder={password_secret ? t("targets.form.password_kept") : ""}
              error={error}
              value={password}
              onChange={({ currentTarget: { value } }) => set({ password: value })}
            />
          </Group>
          <Textarea
            label={t("targets.form.ca")}
            rows={2}
            value={scrape.ca ?? ""}
            onChange={({ currentTarget: { value } }) => change({ ca: value || undefined })}
          />
          <Checkbox
            label={t("targets.form.insecure")}
            checked={scrape.insecure_skip_verify ?? false}
            onChange={({ currentTarget: { checked } }) =>
              change({ insecure_skip_verify: checked || undefined })
            }
          />
        </Stack>
      </Fold>
      <EndpointTrial draft={draft} />
    </>
  );
}

const colors: Record<string, string> = { requests: "green", metrics: "blue", blocked: "blue" };

function EndpointTrial({ draft }: { draft: Draft }) {
  const { t } = useTranslation();
  const { targets, scrape } = requestsOf(draft);
  const [address] = targets;
  // A stored secret is not sent by a test.
  const isTestable = address !== undefined && !scrape?.basic_auth && !scrape?.authorization;
  const request = {
    address,
    project: draft.project,
    ca: scrape?.ca ?? "",
    insecure: scrape?.insecure_skip_verify ?? false,
  };
  const trial = useMutation({ mutationFn: tryEndpoint });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change of the form outdates the result
  useEffect(trial.reset, [JSON.stringify(request)]);
  const { data } = trial;
  return (
    <>
      <Group>
        <Button
          variant="default"
          disabled={!isTestable}
          loading={trial.isPending}
          onClick={() => trial.mutate(request)}
        >
          {t("targets.trial.run")}
        </Button>
      </Group>
      {trial.error ? <ProblemBox error={trial.error} /> : null}
      {data ? (
        <Alert role="status" variant="outline" color={colors[data.finding] ?? "yellow"}>
          {targets.length > 1 ? `${t("targets.trial.only_first")} ` : null}
          {t(`targets.trial.finding.${data.finding}`, { detail: data.detail, total: data.n_series })}
        </Alert>
      ) : null}
    </>
  );
}

/** New hosts: a token for as many as there are, and the line to run on each. */
import { Checkbox, Stack, Text, TextInput } from "@mantine/core";
import { IconKey } from "@tabler/icons-react";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create } from "../../api/changes";
import { hostInstaller } from "../../api/hosts";
import { makeJoinToken } from "../../api/members";
import { objects } from "../../api/objects";
import { useScope } from "../../app/useScope";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { CopyableText, OneTimeSecret } from "../../parts/OneTimeSecret";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { WhoGetsByProject } from "../recipients/lazy";

const DAY_S = 24 * 3_600;
const MOST = 1_000;

/** As for other monitors: the only project, or else `default`. */
const usualProject = (items: { name: string }[]) =>
  items.length === 1 ? items[0] : items.find(({ name }) => name === "default");

export function AddHosts({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const installer = useQuery(hostInstaller());
  const [count, setCount] = useState("1");
  const [only, setOnly] = useState("");
  const [outbound, setOutbound] = useState(false);
  const scope = useScope();
  const projects = useQuery(objects("project")).data?.items;
  const project = scope.project ?? (projects && (usualProject(projects)?.name ?? "default"));
  const ensureProject = async () => {
    const { items } = await queries.fetchQuery({ ...objects("project"), staleTime: 0 });
    const known = usualProject(items);
    if (known) return known.name;
    await create("projects", {
      kind: "project",
      name: "default",
      spec: { title: t("hosts.default_project") },
    });
    return "default";
  };
  const token = useMutation({
    mutationFn: async () => {
      const addresses = only.split(/[\s,]+/).filter(Boolean);
      return makeJoinToken(DAY_S, Number(count), "host", addresses, scope.project ?? (await ensureProject()));
    },
    onSettled: () => queries.invalidateQueries({ queryKey: ["join-tokens"] }),
  });
  const invalid = !/^\d+$/.test(count) || Number(count) < 1 || Number(count) > MOST;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!invalid) token.mutate();
  };
  return (
    <Dialog opened title={t("hosts.add")} close={close} size={680}>
      <Stale query={installer} title={t("hosts.installer_failed")} />
      {token.data && installer.data ? (
        <OneTimeSecret
          first={
            <>
              <Text size="sm">{t("hosts.run")}</Text>
              <CopyableText value={installer.data.line + (outbound ? " --outbound" : "")} />
              {installer.data.pin ? null : (
                <Text size="sm" c="dimmed">
                  {t("hosts.plain")}
                </Text>
              )}
            </>
          }
          text={t("hosts.asks")}
          secret={token.data.token}
          note={t("hosts.then")}
          close={close}
        />
      ) : (
        <form onSubmit={submit} noValidate>
          <Stack gap="sm">
            <Text size="sm">{t("hosts.add_text")}</Text>
            {token.error ? <ProblemBox error={token.error} /> : null}
            <TextInput
              label={t("hosts.count")}
              description={t("hosts.count_help")}
              value={count}
              inputMode="numeric"
              data-autofocus
              error={invalid ? t("hosts.count_wrong", { most: MOST }) : undefined}
              onChange={({ currentTarget: { value } }) => setCount(value)}
            />
            <TextInput
              label={t("hosts.only")}
              description={t("hosts.only_help")}
              value={only}
              placeholder="10.0.0.7, 10.0.0.8"
              onChange={({ currentTarget: { value } }) => setOnly(value)}
            />
            <Checkbox
              label={t("hosts.add_outbound")}
              description={t("hosts.outbound_help")}
              checked={outbound}
              onChange={({ currentTarget: { checked } }) => setOutbound(checked)}
            />
            <FormButtons
              cancel={close}
              loading={token.isPending}
              leftSection={<IconKey size={16} aria-hidden />}
            >
              {t("hosts.make_token")}
            </FormButtons>
            {project ? <WhoGetsByProject projects={[project]} /> : null}
          </Stack>
        </form>
      )}
    </Dialog>
  );
}

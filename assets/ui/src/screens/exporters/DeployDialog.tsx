/** Deploys an exporter to more hosts, after checking each for obstacles. */
import { Button, Checkbox, Group, Stack, Text, TextInput } from "@mantine/core";
import { IconPlayerPlay } from "@tabler/icons-react";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { type DeploymentHost, type DeploymentWish, deploy } from "../../api/deployments";
import { Dialog } from "../../parts/Dialog";
import { MatchersInput, ObjectsSelect } from "../../parts/form/inputs";
import { areMatchers, first, isBetween } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import { ProblemBox } from "../../parts/Problem";
import { Table } from "../../parts/Table";
import style from "./Exporters.module.css";

const start = { hosts: [] as string[], matchers: [] as string[], canary: "5", wave: "25" };

export function DeployDialog({ name, close }: { name: string; close: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const [leaveOut, setLeaveOut] = useState(false);
  const { draft, set, field, settle } = useFields(start, ({ hosts, matchers, canary, wave }) => ({
    hosts: first([hosts.length + matchers.length > 0, "required"]),
    matchers: first([areMatchers(matchers), "matcher"]),
    canary: first([isBetween(canary, 0, 100), "percent"]),
    wave: first([isBetween(wave, 0, 100), "percent"]),
  }));
  const request = (): DeploymentWish => ({
    ...draft,
    canary: Number(draft.canary),
    wave: Number(draft.wave),
    leave_out: leaveOut,
  });
  const check = useMutation({ mutationFn: () => deploy(name, request(), true) });
  const begin = useMutation({
    mutationFn: () => deploy(name, request(), false),
    onSuccess: async () => {
      await queries.invalidateQueries({ queryKey: ["exporters"] });
      close();
    },
  });
  // A change invalidates the check.
  const change = (next: Partial<typeof start>) => {
    check.reset();
    set(next);
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (settle()) check.mutate();
  };
  const hosts = check.data ?? [];
  const ready = hosts.filter(({ wave }) => wave != null).length;
  const percent = (which: "canary" | "wave") => (
    <TextInput
      {...field(which)}
      label={t(`exporters.deploy.${which}`)}
      value={draft[which]}
      inputMode="numeric"
      onChange={({ currentTarget: { value } }) => change({ [which]: value.trim() })}
    />
  );
  return (
    <Dialog opened title={t("exporters.deploy.title", { exporter: name })} close={close} size={720}>
      <form onSubmit={submit} noValidate>
        <Stack gap="md">
          <Text size="sm">{t("exporters.deploy.text")}</Text>
          <ObjectsSelect
            kind="host"
            label={t("exporters.hosts")}
            value={draft.hosts}
            change={(chosen) => change({ hosts: chosen })}
            field={field("hosts", t("exporters.hosts_help"))}
            required={draft.matchers.length === 0}
          />
          <MatchersInput
            label={t("exporters.matchers")}
            value={draft.matchers}
            change={(matchers) => change({ matchers })}
            field={field("matchers", t("exporters.deploy.matchers_help"))}
          />
          <Group grow align="flex-start">
            {percent("canary")}
            {percent("wave")}
          </Group>
          {check.error ? <ProblemBox error={check.error} /> : null}
          {begin.error ? <ProblemBox error={begin.error} /> : null}
          {check.data ? <Checked hosts={hosts} /> : null}
          {ready > 0 && ready < hosts.length ? (
            <Checkbox
              label={t("exporters.deploy.leave_out", { count: hosts.length - ready })}
              checked={leaveOut}
              onChange={({ currentTarget: { checked } }) => setLeaveOut(checked)}
            />
          ) : null}
          <Group justify="flex-end">
            <Button variant="default" onClick={close}>
              {t("action.cancel")}
            </Button>
            <Button type="submit" variant={check.data ? "default" : "filled"} loading={check.isPending}>
              {t("exporters.deploy.check")}
            </Button>
            {check.data ? (
              <Button
                leftSection={<IconPlayerPlay size={16} aria-hidden />}
                disabled={ready === 0 || (ready < hosts.length && !leaveOut)}
                loading={begin.isPending}
                onClick={() => begin.mutate()}
              >
                {t("exporters.deploy.begin", { count: ready })}
              </Button>
            ) : null}
          </Group>
        </Stack>
      </form>
    </Dialog>
  );
}

function Checked({ hosts }: { hosts: readonly DeploymentHost[] }) {
  const { t } = useTranslation();
  if (hosts.length === 0) return <Text size="sm">{t("exporters.deploy.nothing")}</Text>;
  const head = (
    <tr>
      <th>{t("exporters.host")}</th>
      <th>{t("exporters.deploy.in_wave")}</th>
      <th data-wide>{t("exporters.deploy.system")}</th>
    </tr>
  );
  return (
    <Table label={t("exporters.deploy.checked")} head={head}>
      {hosts.map(({ host, os, arch, wave, obstacles }) => (
        <tr key={host}>
          <td>
            {host}
            {obstacles.map(({ what, about }) => (
              <div key={what} className={style.error}>
                {t(`exporters.deploy.obstacle.${what}`, { about })}
              </div>
            ))}
          </td>
          <td>{wave ?? "–"}</td>
          <td data-wide data-quiet>
            {`${os} ${arch}`.trim() || "–"}
          </td>
        </tr>
      ))}
    </Table>
  );
}

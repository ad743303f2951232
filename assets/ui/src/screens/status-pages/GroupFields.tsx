/** One group of a status page: its monitors under their public names. */
import { Checkbox, Fieldset, Group, Select, Stack, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { monitorChoices } from "../../api/maintenance";
import { monitor } from "../../api/monitors";
import type { ServiceGroup } from "../../api/statusPages";
import { RemoveRow } from "../../parts/form/RowButtons";
import { Stale } from "../../parts/Stale";
import { labelOf } from "../monitors/MonitorsField";

interface GroupFieldsProps {
  group: ServiceGroup;
  number: number;
  /** Only its monitors are offered; empty for all. */
  project: string;
  /** The ids of the monitors in all groups. */
  published: string[];
  showsErrors: boolean;
  change: (group: ServiceGroup) => void;
}

export function GroupFields({ group, number, project, published, showsErrors, change }: GroupFieldsProps) {
  const { t } = useTranslation();
  const [search, setSearch] = useState("");
  const [q] = useDebouncedValue(search, 200);
  const query = useQuery(monitorChoices(q, project || undefined));
  const choices = (query.data?.items ?? []).filter(({ id }) => !published.includes(id));
  const setServices = (services: ServiceGroup["services"]) => change({ ...group, services });
  return (
    <Fieldset legend={t("publish.group", { number })}>
      <Stack gap="xs">
        <TextInput
          label={t("publish.heading")}
          maxLength={80}
          value={group.name ?? ""}
          onChange={({ currentTarget: { value } }) => change({ ...group, name: value })}
        />
        {group.services.map((service) => (
          <ServiceField
            key={service.monitor}
            service={service}
            showsErrors={showsErrors}
            change={(next) => setServices(group.services.map((it) => (it === service ? next : it)))}
            remove={() => setServices(group.services.filter((it) => it !== service))}
          />
        ))}
        <Select
          label={t("publish.add_monitor")}
          data={choices.map((it) => ({ value: it.id, label: labelOf(it) }))}
          value={null}
          onChange={(id) => {
            if (id) setServices([...group.services, { monitor: id, name: "" }]);
            setSearch("");
          }}
          error={showsErrors && published.length === 0 && t("form.invalid.required")}
          searchable
          searchValue={search}
          onSearchChange={setSearch}
          filter={({ options }) => options}
          nothingFoundMessage={t("form.nothing_found")}
        />
        <Stale query={query} title={t("list.failed")} />
      </Stack>
    </Fieldset>
  );
}

interface ServiceFieldProps {
  service: ServiceGroup["services"][number];
  showsErrors: boolean;
  change: (service: ServiceGroup["services"][number]) => void;
  remove: () => void;
}

function ServiceField({ service, showsErrors, change, remove }: ServiceFieldProps) {
  const { t } = useTranslation();
  // With a key of its own, a hundred titles are not requested again at each alert.
  const { data, isPending } = useQuery({
    ...monitor(service.monitor),
    queryKey: ["monitor-title", service.monitor],
    refetchInterval: false,
  });
  const name = data?.title ?? (isPending ? "…" : service.monitor);
  return (
    <Stack gap={6} role="group" aria-label={name}>
      <Group align="flex-end" gap="xs" wrap="nowrap">
        <TextInput
          label={t("publish.public_name", { name })}
          flex={1}
          maxLength={80}
          withAsterisk
          value={service.name}
          error={showsErrors && service.name.trim() === "" && t("form.invalid.required")}
          inputWrapperOrder={["label", "error", "input"]}
          onChange={({ currentTarget: { value } }) => change({ ...service, name: value })}
        />
        <RemoveRow label={t("publish.remove", { name })} size={36} remove={remove} />
      </Group>
      {data?.type === "application" ? (
        <Checkbox
          size="xs"
          label={t("publish.degraded_by_requests")}
          checked={service.degraded_by_requests ?? false}
          onChange={({ currentTarget: { checked } }) =>
            change({ ...service, degraded_by_requests: checked || undefined })
          }
        />
      ) : null}
      <Checkbox
        size="xs"
        label={t("publish.degraded_by_alerts")}
        checked={service.degraded_by_alerts ?? false}
        // Left out rather than false, since a cluster in an upgrade does not know the field yet.
        onChange={({ currentTarget: { checked } }) =>
          change({ ...service, degraded_by_alerts: checked || undefined })
        }
      />
    </Stack>
  );
}

/** Which counter of an application is read, and whether it alerts when its traffic stops. Both are thresholds. */
import { Checkbox, NativeSelect, Stack } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { apply, type Change } from "../../api/changes";
import type { Monitor, Requests } from "../../api/monitors";
import { useMayChangeThis } from "../../app/session";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { AUTOMATIC, chooseMetric, chosenMetric, NONE, switchStopAlert } from "./requestThresholds";

export function RequestChoices({ monitor, data }: { monitor: Monitor; data: Requests }) {
  const { t } = useTranslation();
  const may = useMayChangeThis("threshold", monitor);
  const { save, busy, error } = useSave();
  if (!may || data.lacks_alerts) return null;
  const write = (changes: Change[]) => {
    if (changes.length > 0) void save(t("monitors.requests.saved"), () => apply(changes, ""));
  };
  return (
    <Stack gap="sm" my="sm">
      <NativeSelect
        maw={420}
        label={t("monitors.requests.metric")}
        disabled={busy}
        data={[
          { value: AUTOMATIC, label: t("monitors.requests.automatic") },
          ...(data.metrics.length > 1 ? data.metrics : []),
          { value: NONE, label: t("monitors.requests.none") },
        ]}
        value={chosenMetric(data)}
        onChange={({ currentTarget: { value } }) => write(chooseMetric(monitor, data, value))}
      />
      {data.metric ? (
        <Checkbox
          label={t("monitors.requests.stop")}
          description={t("monitors.requests.stop_help")}
          disabled={busy}
          checked={data.stopping?.never === false}
          onChange={({ currentTarget: { checked } }) => write(switchStopAlert(monitor, data, checked))}
        />
      ) : null}
      {error ? <ProblemBox error={error} /> : null}
    </Stack>
  );
}

/** When a maintenance is open: now, once, weekly or monthly. */
import { Autocomplete, SegmentedControl, Select, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { Facets } from "../../parts/Facets";
import { Row } from "../../parts/form/Row";
import { weekdayChoices, weekdays } from "../../parts/weekdays";
import { zones } from "../../parts/zones";
import { modes, positions, type Schedule } from "./schedule";

interface ScheduleFieldsProps {
  schedule: Schedule;
  set: (part: Partial<Schedule>) => void;
}

const DURATIONS = ["15m", "30m", "1h", "2h", "4h", "8h", "1d"];

export function ScheduleFields({ schedule, set }: ScheduleFieldsProps) {
  const { t, i18n } = useTranslation();
  const { mode } = schedule;
  return (
    <>
      <SegmentedControl
        aria-label={t("maintenance.when")}
        data={modes.map((value) => ({ value, label: t(`maintenance.mode.${value}`) }))}
        value={mode}
        onChange={(value) => set({ mode: modes.find((each) => each === value) ?? "now" })}
        fullWidth
      />
      {mode === "once" ? (
        <TextInput
          type="date"
          label={t("maintenance.date")}
          value={schedule.date}
          onChange={({ currentTarget }) => set({ date: currentTarget.value })}
        />
      ) : null}
      {mode === "weekly" ? (
        <Facets
          label={t("maintenance.weekdays")}
          values={weekdayChoices(i18n.language, "short")}
          chosen={schedule.weekdays}
          choose={(weekdays) => set({ weekdays })}
        />
      ) : null}
      {mode === "monthly" ? <MonthlyFields schedule={schedule} set={set} /> : null}
      <Row>
        {mode === "now" ? null : (
          <TextInput
            type="time"
            label={t("maintenance.time")}
            value={schedule.time}
            onChange={({ currentTarget }) => set({ time: currentTarget.value })}
          />
        )}
        <Autocomplete
          label={t("maintenance.duration")}
          data={DURATIONS}
          filter={({ options }) => options}
          value={schedule.duration}
          onChange={(duration) => set({ duration })}
        />
      </Row>
      {mode === "now" ? null : (
        <Autocomplete
          label={t("maintenance.zone")}
          data={zones()}
          limit={50}
          value={schedule.zone}
          onChange={(zone) => set({ zone })}
        />
      )}
    </>
  );
}

function MonthlyFields({ schedule: { position, weekday, day }, set }: ScheduleFieldsProps) {
  const { t, i18n } = useTranslation();
  return (
    <Row>
      <Select
        label={t("maintenance.each_month")}
        data={positions.map((value) => ({ value, label: t(`maintenance.position.${value}`) }))}
        value={position}
        onChange={(value) => set({ position: positions.find((each) => each === value) ?? position })}
      />
      {position === "last_day" ? null : position === "day" ? (
        <TextInput
          type="number"
          min={1}
          max={31}
          label={t("maintenance.day")}
          value={day}
          onChange={({ currentTarget }) => set({ day: currentTarget.value })}
        />
      ) : (
        <Select
          label={t("maintenance.weekday")}
          data={weekdayChoices(i18n.language, "long").map(({ value, text }) => ({ value, label: text }))}
          value={weekday}
          onChange={(value) => set({ weekday: weekdays.find((each) => each === value) ?? weekday })}
        />
      )}
    </Row>
  );
}

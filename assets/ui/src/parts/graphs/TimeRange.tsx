/** The span of time of all graphs on a page: usual ones by a press, any other by its two ends. */
import {
  ActionIcon,
  Button,
  Group,
  Popover,
  SegmentedControl,
  Stack,
  TextInput,
  Tooltip,
} from "@mantine/core";
import { IconCalendar, IconChevronLeft, IconChevronRight, IconZoomOut } from "@tabler/icons-react";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import {
  fixed,
  type Interval,
  intervalOf,
  type TimeSearch,
  type UsualRange,
  usualOf,
  usualRanges,
} from "../../app/timeRange";
import { shortSpan } from "../time";
import style from "./Graphs.module.css";

interface TimeRangeProps {
  time: TimeSearch;
  change: (time: TimeSearch) => void;
}

/** In the order of their length. */
const offered: UsualRange[] = ["15m", "1h", "6h", "1d", "7d", "30d"];

export function TimeRange({ time, change }: TimeRangeProps) {
  const { t, i18n } = useTranslation();
  const usual = usualOf(time);
  const go = (move: (interval: Interval) => Interval) => {
    const now = Date.now() / 1000;
    change(fixed(move(intervalOf(time, now)), now));
  };
  const shift = (by: number) => () =>
    go(({ from, to }) => ({ from: from + by * (to - from), to: to + by * (to - from) }));
  const wider = () => go(({ from, to }) => ({ from: from - (to - from) / 2, to: to + (to - from) / 2 }));
  return (
    <div className={style.range}>
      <SegmentedControl
        size="xs"
        aria-label={t("graphs.range.title")}
        // None of them is pressed while another span is shown.
        value={usual ?? ""}
        onChange={(value) => change(value === usualRanges[0] ? {} : { from: `now-${value}` })}
        data={offered.map((value) => ({ value, label: t(`graphs.range.${value}`) }))}
      />
      <Group gap={2} wrap="nowrap">
        <Tool label={t("graphs.range.earlier")} icon={IconChevronLeft} act={shift(-0.5)} />
        <Tool
          label={t("graphs.range.later")}
          icon={IconChevronRight}
          act={shift(0.5)}
          off={usual !== undefined}
        />
        <Tool label={t("graphs.range.wider")} icon={IconZoomOut} act={wider} />
        <Exact time={time} change={change} />
      </Group>
      {usual === undefined ? (
        <output className={style.span}>
          {shortSpan(intervalOf(time, Date.now() / 1000), i18n.language)}
        </output>
      ) : null}
    </div>
  );
}

interface ToolProps {
  label: string;
  icon: typeof IconCalendar;
  act: () => void;
  off?: boolean;
}

function Tool({ label, icon: Icon, act, off = false }: ToolProps) {
  return (
    <Tooltip label={label}>
      <ActionIcon variant="subtle" color="gray" aria-label={label} onClick={act} disabled={off}>
        <Icon size={17} aria-hidden />
      </ActionIcon>
    </Tooltip>
  );
}

/** Both ends, in the browser's own time and fields. */
function Exact({ time, change }: TimeRangeProps) {
  const { t } = useTranslation();
  const [open, setOpen] = useState(false);
  const [invalid, setInvalid] = useState(false);
  const { from, to } = intervalOf(time, Date.now() / 1000);
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const [start = Number.NaN, end = Number.NaN] = ["from", "to"].map(
      (name) => Date.parse(String(fields.get(name))) / 1000,
    );
    const good = start < end && start < Date.now() / 1000;
    setInvalid(!good);
    if (!good) return;
    change(fixed({ from: start, to: end }, Date.now() / 1000));
    setOpen(false);
  };
  return (
    <Popover opened={open} onChange={setOpen} trapFocus withinPortal={false} position="bottom-end">
      <Popover.Target>
        <Tooltip label={t("graphs.range.exact")}>
          <ActionIcon
            variant="subtle"
            color="gray"
            aria-label={t("graphs.range.exact")}
            onClick={() => setOpen(!open)}
          >
            <IconCalendar size={17} aria-hidden />
          </ActionIcon>
        </Tooltip>
      </Popover.Target>
      <Popover.Dropdown aria-label={t("graphs.range.exact")}>
        <form onSubmit={submit}>
          <Stack gap="sm">
            <TextInput
              name="from"
              type="datetime-local"
              label={t("graphs.range.from")}
              defaultValue={local(from)}
            />
            <TextInput
              name="to"
              type="datetime-local"
              label={t("graphs.range.to")}
              defaultValue={local(to)}
              error={invalid ? t("graphs.range.wrong") : undefined}
            />
            <Button type="submit">{t("graphs.range.show")}</Button>
          </Stack>
        </form>
      </Popover.Dropdown>
    </Popover>
  );
}

/** As a field of the browser takes it: local time without a zone. */
function local(seconds: number): string {
  const at = new Date(seconds * 1000);
  return new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

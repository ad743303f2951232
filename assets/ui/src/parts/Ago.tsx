/** A point in time: relative, with date, time and zone on hover (and on focus where asked for). */
import { Tooltip } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { absolute, relative, useNow } from "./time";

interface AgoProps {
  /** RFC 3339; nothing or Go's zero time means never. */
  at: string | null | undefined;
  /** Reachable by keyboard; off in tables, where the drawer has the same information. */
  focusable?: boolean;
  /** The phrase around the time, so that each language can place it. */
  phrase?: (time: string) => string;
}

const JUST_NOW_MS = 2_500;

export function Ago({ at, focusable = false, phrase = String }: AgoProps) {
  const { t, i18n } = useTranslation();
  const now = useNow();
  const instant = at ? Date.parse(at) : Number.NaN;
  if (!(instant > 0)) return <span>{phrase(t("time.never"))}</span>;
  const exact = absolute(instant, i18n.language);
  const words = phrase(
    now - instant < JUST_NOW_MS ? t("time.just_now") : relative(instant, now, i18n.language),
  );
  // A tooltip is the most expensive part of a row, so tables use the browser's own.
  if (!focusable) {
    return (
      <time dateTime={at ?? ""} title={exact}>
        {words}
      </time>
    );
  }
  return (
    <Tooltip label={exact}>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the exact time must be reachable by keyboard */}
      <time dateTime={at ?? ""} tabIndex={0}>
        {words}
      </time>
    </Tooltip>
  );
}

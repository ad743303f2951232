/** A window with its weekday, on the clocks of `timeZone`; by default the browser's. */
export function windowText(
  { from, until }: { from: string; until: string },
  language: string,
  timeZone?: string,
) {
  const format = new Intl.DateTimeFormat(language, {
    weekday: "short",
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
    hourCycle: "h23",
    timeZone,
  });
  return format.formatRange(Date.parse(from), Date.parse(until));
}

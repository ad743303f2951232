/** A contact's on-call shifts in the next weeks; nothing if there are none. */
import { List } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { onCall } from "../api/onCall";
import { Card } from "./Card";
import { spansOf, today } from "./days";
import { shortSpan } from "./time";

/** Days to look ahead. */
const AHEAD = 42;

export function UpcomingShifts({ contact }: { contact: string }) {
  const { t, i18n } = useTranslation();
  const { data } = useQuery(onCall(today(), AHEAD));
  const spans = data ? spansOf(data, contact) : [];
  if (spans.length === 0) return null;
  const seconds = (time: string) => Date.parse(time) / 1000;
  return (
    <Card title={t("oncall.turns")}>
      <List size="sm" listStyleType="none" spacing={6}>
        {spans.map(({ name, title, from, until }) => (
          <List.Item key={`${name} ${from}`}>
            {shortSpan({ from: seconds(from), to: seconds(until) }, i18n.language)}{" "}
            <Link to="/on-call">{title}</Link>
          </List.Item>
        ))}
      </List>
    </Card>
  );
}

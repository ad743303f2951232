/** Who gets a subject's alerts according to the route tree. */
import { Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { DEFAULT, type RecipientChoice } from "../../api/recipients";
import { routeWords } from "./words";

export function Result({ of: { subject, choice, custom, current } }: { of: RecipientChoice }) {
  const { t } = useTranslation();
  const hasChoice = subject !== DEFAULT && Boolean(choice?.first.length);
  const notes = [
    hasChoice && current.every(({ origin }) => origin !== "own") && t("recipients.note.overridden"),
    current.some((it) => it.unreachable) && t("recipients.note.unreachable"),
    custom && t("recipients.note.custom"),
  ];
  return (
    <div>
      {routeWords(t, current).map((line) => (
        <Text key={line} size="sm">
          {line}
        </Text>
      ))}
      <Text size="sm" c="var(--wk-warning)">
        {notes.filter(Boolean).join(" ")}
      </Text>
    </div>
  );
}

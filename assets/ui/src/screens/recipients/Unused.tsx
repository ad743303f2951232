/** Says that a rotation, person or channel gets no alerts, with the button that changes it. */
import { Group, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { recipientOptions } from "../../api/recipients";
import { ChooseButton } from "./ChooseButton";

export function Unused({ kind, name }: { kind: "rotation" | "contact" | "channel"; name: string }) {
  const { t } = useTranslation();
  const { data } = useQuery(recipientOptions());
  const option = data?.items.find(({ id }) => id === `${kind}/${name}`);
  if (!option?.unused) return null;
  const subject = option.project ? `project/${option.project}` : undefined;
  return (
    <Group gap="xs" my={4}>
      <Text size="sm" c="var(--wk-warning)">
        {t(kind === "contact" ? "recipients.unused_person" : "recipients.unused")}
      </Text>
      {kind !== "contact" || data?.allows_people ? (
        <ChooseButton text={t("recipients.use")} subject={subject} add={option.id} />
      ) : null}
    </Group>
  );
}

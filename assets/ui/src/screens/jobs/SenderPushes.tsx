/** When a sender has pushed, what was refused, and where it pushes to. */
import { Stack, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { JobStatus } from "../../api/monitors";
import { Facts } from "../../parts/Facts";
import { TextLink } from "../../parts/links";
import { CopyableText } from "../../parts/OneTimeSecret";
import { clock } from "../projects/words";
import { Output } from "./Output";

export function SenderPushes({ status: { address, token, last, due, log } }: { status: JobStatus }) {
  const { t, i18n } = useTranslation();
  const time = (at: string) => clock(at, i18n.language);
  return (
    <Stack gap="sm">
      <Facts
        facts={[
          [t("jobs.last_push"), last ? time(last.at) : t("jobs.none")],
          [t("jobs.next_push"), time(due)],
        ]}
      />
      {log ? <Output label={t("jobs.refusal", { time: time(log.at) })} text={log.output} /> : null}
      {address && token ? (
        <>
          <Text size="sm">{t("jobs.remote_write")}</Text>
          <CopyableText value={`${address}/write`} />
          <Text size="sm">{t("jobs.gateway")}</Text>
          <CopyableText value={address} />
          <Text size="sm">{t("jobs.token")}</Text>
          <CopyableText value={token} />
          <TextLink to="/packs/$name" params={{ name: "push" }} search={{}} size="sm">
            {t("jobs.more_push")}
          </TextLink>
        </>
      ) : null}
    </Stack>
  );
}

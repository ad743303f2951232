/** The choice between machines and the nodes, and what the nodes need to log in. */
import { Alert, Group, Radio, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { Login, Pack } from "../../api/packs";
import { CopyableText } from "../../parts/OneTimeSecret";
import type { Draft } from "./draft";
import style from "./Packs.module.css";
import { accountOf, isCentral, isLoopback } from "./place";

interface PlaceChoiceProps {
  pack: Pack;
  draft: Draft;
  set: (change: Draft) => void;
  /** The input for the machines. */
  children: ReactNode;
}

export function PlaceChoice({ pack, draft, set, children }: PlaceChoiceProps) {
  const { t } = useTranslation();
  const onNodes = isCentral(pack, draft);
  const account = accountOf(pack, draft);
  return (
    <>
      <Radio.Group
        label={t("packs.place.label")}
        value={String(onNodes)}
        onChange={(central) => set({ central })}
      >
        <Group mt="xs">
          <Radio value="false" label={t("packs.place.hosts")} />
          <Radio value="true" label={t("packs.place.nodes")} />
        </Group>
      </Radio.Group>
      {onNodes ? (
        <Stack gap="xs">
          <Text size="sm">
            {t("packs.place.access", { addresses: pack.central?.addresses.join(", ") ?? "" })}
          </Text>
          {account ? <CopyableText value={account} /> : null}
          {isLoopback(pack, draft) ? (
            <Alert color="yellow" variant="outline" role="status">
              {t("packs.place.loopback")}
            </Alert>
          ) : null}
        </Stack>
      ) : (
        children
      )}
    </>
  );
}

export function Logins({ logins }: { logins: readonly Login[] }) {
  const { t } = useTranslation();
  return (
    <Alert color="yellow" variant="outline" role="alert">
      {logins.map(({ node, finding, detail }) => (
        <div key={node} className={style.login}>
          {t(`packs.login.${finding}`, { node })} {detail ? <code>{detail}</code> : null}
        </div>
      ))}
    </Alert>
  );
}

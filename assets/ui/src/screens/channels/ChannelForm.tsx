/** A new channel: first choose its type, then fill in that type's fields. */
import { Button, Group, UnstyledButton } from "@mantine/core";
import { IconArrowLeft } from "@tabler/icons-react";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Change, Declared } from "../../api/changes";
import type { Way } from "../../parts/useReach";
import style from "./Channels.module.css";
import { Kind } from "./Kind";
import { ServiceForm } from "./ServiceForm";
import { offered } from "./services";

interface ChannelFormProps {
  /** `undefined` until it is chosen. */
  kind: Way | undefined;
  choose: (kind: Way | undefined) => void;
  /** Further objects to declare in the same change. */
  along?: (channel: Declared) => Change[];
  /** Receives the created channel's name. */
  close: (name?: string) => void;
}

export function ChannelForm({ kind, choose, along, close }: ChannelFormProps) {
  const { t, i18n } = useTranslation();
  const place = useRef<HTMLDivElement>(null);
  const shown = useRef(kind);
  useEffect(() => {
    // The pressed button is gone, so move the focus. Initially the container places it.
    if (shown.current !== kind) place.current?.querySelector<HTMLElement>("[data-autofocus]")?.focus();
    shown.current = kind;
  }, [kind]);
  return (
    <div ref={place}>
      {kind === undefined ? (
        <>
          <p className={style.lead}>{t("channels.which")}</p>
          <ul className={style.gallery}>
            {offered(i18n.language).map((each, at) => (
              <li key={each}>
                <UnstyledButton
                  className={style.offer}
                  data-autofocus={at === 0 || undefined}
                  onClick={() => choose(each)}
                >
                  <Kind kind={each} />
                </UnstyledButton>
              </li>
            ))}
          </ul>
        </>
      ) : (
        <>
          <Group justify="space-between" gap="xs" mb="md">
            <Kind kind={kind} />
            <Button
              variant="subtle"
              size="compact-sm"
              leftSection={<IconArrowLeft size={15} aria-hidden />}
              onClick={() => choose(undefined)}
            >
              {t("channels.another")}
            </Button>
          </Group>
          <ServiceForm key={kind} kind={kind} existing={undefined} along={along} close={close} />
        </>
      )}
    </div>
  );
}

/** The same form nested in another, where the choice cannot be kept in the URL. */
export function ChannelFormInside(props: Pick<ChannelFormProps, "along" | "close">) {
  const [kind, choose] = useState<Way>();
  return <ChannelForm kind={kind} choose={choose} {...props} />;
}

/** Has a node send an empty write request, and says what the answer means. Nothing has to be saved for it. */
import { Button } from "@mantine/core";
import { IconSend } from "@tabler/icons-react";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type RemoteStorageSpec, type Tried, tryStorage } from "../../api/remoteStorages";
import { useMayChange } from "../../app/session";
import { ProblemBox } from "../../parts/Problem";
import style from "./Remote.module.css";

interface TryItProps {
  name: string;
  spec: RemoteStorageSpec;
  /** Shows the form's errors and returns whether it is valid. */
  settle: () => boolean;
}

export function TryIt({ name, spec, settle }: TryItProps) {
  const { t } = useTranslation();
  const [busy, setBusy] = useState(false);
  const [tried, setTried] = useState<Tried | null>(null);
  const [error, setError] = useState<unknown>(null);
  if (!useMayChange("remote-storage")) return null;
  const act = async () => {
    if (!settle()) return;
    setBusy(true);
    setTried(null);
    setError(null);
    try {
      setTried(await tryStorage(name, spec));
    } catch (problem) {
      setError(problem);
    }
    setBusy(false);
  };
  return (
    <div>
      <Button
        variant="default"
        loading={busy}
        leftSection={<IconSend size={16} aria-hidden />}
        onClick={() => void act()}
      >
        {t("remote.try")}
      </Button>
      <div role="status">
        {tried ? (
          <div className={style.answer}>
            <div className={style.head} data-ok={tried.ok || undefined} data-bad={!tried.ok || undefined}>
              {t(`remote.meaning.${tried.meaning}`)}
            </div>
            {tried.said === "" ? null : <pre className={style.said}>{tried.said}</pre>}
            <div className={style.quiet}>
              {t("remote.tried_from", { node: tried.node, millis: tried.took_ms })}
            </div>
          </div>
        ) : null}
      </div>
      {error === null ? null : <ProblemBox error={error} title={t("remote.not_tried")} />}
    </div>
  );
}

/** Previews and confirms an action on one silence. */
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { apply, type Declared, plan } from "../../api/changes";
import { get } from "../../api/http";
import { expireSilence, type ObservedSilence } from "../../api/notifications";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { absolute } from "../../parts/time";
import { extended, whatOf } from "./silence";

export interface SilenceAct {
  what: "hour" | "day" | "end";
  silence: ObservedSilence;
}

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

export function SilenceDialog({ act, close }: { act: SilenceAct; close: () => void }) {
  const { t, i18n } = useTranslation();
  const { what, silence } = act;
  // Fixed, so that the dialog's text does not change while it is open.
  const [now] = useState(() => Date.now());
  if (what === "end") {
    return (
      <ApplyDialog
        title={t("silences.end_title")}
        words={[t("silences.end_words", { count: silence.hides })]}
        documents={[endedAt(silence, now)]}
        said={t("silences.ended", { what: whatOf(silence.matchers) })}
        write={() => expireSilence(silence.name)}
        close={close}
        done={close}
      />
    );
  }
  const document = extended(silence, what === "hour" ? HOUR_MS : DAY_MS, now);
  const { endsAt } = document.spec as { endsAt: string };
  return (
    <ApplyDialog
      title={t(what === "hour" ? "silences.extend_hour" : "silences.extend_day")}
      words={[t("silences.extend_words", { end: absolute(Date.parse(endsAt), i18n.language) })]}
      documents={[document]}
      said={t("silences.extended", { what: whatOf(silence.matchers) })}
      foresee={async () => plan([await withLabels(document)])}
      write={async (why) => apply([await withLabels(document)], why)}
      close={close}
      done={close}
    />
  );
}

/** The list of silences does not have the labels of their objects. */
async function withLabels(document: Declared): Promise<Declared> {
  const stored = await get("/api/v1/silences/{name}", { path: { name: document.name } });
  return { ...document, labels: stored.labels };
}

/** The ended silence, for the diff only: the server uses its own clock. */
function endedAt(silence: ObservedSilence, now: number) {
  const document = extended(silence, 0, now);
  const starts = Math.min(Date.parse(silence.starts_at), now);
  return {
    ...document,
    spec: {
      ...(document.spec as object),
      startsAt: new Date(starts).toISOString(),
      // Slightly in the future, since an end in the past is rejected.
      endsAt: new Date(now + 60_000).toISOString(),
    },
  };
}

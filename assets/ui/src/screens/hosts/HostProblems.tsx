/** What is wrong with a host, in words. */
import { IconAlertTriangleFilled } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { Wrong } from "../../api/hosts";
import { binaryBytes, duration } from "../../parts/number";
import style from "./Hosts.module.css";

function useWords(): (problem: Wrong) => string {
  const { t, i18n } = useTranslation();
  return ({ what, about, value, message }) => {
    switch (what) {
      case "clock": {
        const by = duration(Math.abs(value ?? 0) / 1000, i18n.language);
        return (value ?? 0) < 0
          ? t("hosts.wrong.clock_behind", { by })
          : t("hosts.wrong.clock_ahead", { by });
      }
      case "disk-full":
        return t("hosts.wrong.disk_full", { disk: about, left: binaryBytes(value ?? 0) });
      case "disk-read-only":
        return t("hosts.wrong.disk_read_only", { disk: about });
      case "same-machine":
        return t("hosts.wrong.same_machine", { others: about });
      case "same-key":
        return t("hosts.wrong.same_key", { address: about });
      case "agent":
        return t("hosts.wrong.agent", { words: about });
      case "exporter":
        return t("hosts.wrong.exporter", { name: about });
      case "service":
        return t("hosts.wrong.service", { words: about });
      // A node of a newer release may know more.
      default:
        return message;
    }
  };
}

/** All problems, one line each. */
export function HostProblemList({ wrong }: { wrong: Wrong[] }) {
  const { t } = useTranslation();
  const words = useWords();
  if (wrong.length === 0) return null;
  return (
    <ul className={style.wrong} aria-label={t("hosts.wrong_title")}>
      {wrong.map((one) => (
        <li key={`${one.what} ${one.about}`}>
          <IconAlertTriangleFilled size={15} aria-hidden />
          <span>{words(one)}</span>
        </li>
      ))}
    </ul>
  );
}

/** The worst problem, shown below the name in a list. */
export function HostProblemLine({ wrong: [worst, ...rest] }: { wrong: Wrong[] }) {
  const { t } = useTranslation();
  const words = useWords();
  if (worst === undefined) return null;
  return (
    <div className={style.line}>
      <IconAlertTriangleFilled size={13} aria-hidden />
      <span>
        {words(worst)}
        {rest.length > 0 ? ` ${t("hosts.more", { count: rest.length })}` : null}
      </span>
    </div>
  );
}

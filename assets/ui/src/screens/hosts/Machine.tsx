/** The machine's facts as reported by its agent. */
import { useTranslation } from "react-i18next";
import type { ObservedHost } from "../../api/hosts";
import { Ago } from "../../parts/Ago";
import { Facts } from "../../parts/Facts";
import { binaryBytes, duration } from "../../parts/number";

export function Machine({ seen }: { seen: ObservedHost }) {
  const { t, i18n } = useTranslation();
  const ahead = seen.clock_ahead_ms ?? 0;
  const off =
    Math.abs(ahead) < 1000
      ? t("hosts.clock_right")
      : `${ahead < 0 ? "−" : "+"}${duration(Math.abs(ahead) / 1000, i18n.language)}`;
  return (
    <Facts
      facts={[
        [t("hosts.system"), seen.os || "–"],
        [t("hosts.kernel"), `${seen.kernel} ${seen.arch}`],
        [t("hosts.processors"), seen.processors],
        [t("hosts.memory"), binaryBytes(seen.memory_bytes)],
        [
          t("hosts.disks"),
          seen.disks.map(({ mount, free_bytes, size_bytes }) => (
            <div key={mount}>
              {t("hosts.disk", { mount, free: binaryBytes(free_bytes), size: binaryBytes(size_bytes) })}
            </div>
          )),
        ],
        [t("hosts.addresses"), seen.addresses.join(", ") || "–"],
        [t("hosts.clock"), off],
        [t("hosts.agent"), seen.version],
        [t("hosts.told"), <Ago key="told" at={seen.at} focusable />],
      ]}
    />
  );
}

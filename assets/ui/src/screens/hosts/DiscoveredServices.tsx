/** The unmonitored services found on a host, with buttons to monitor each or all of them. */
import { Button } from "@mantine/core";
import { IconPlus } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { FoundService } from "../../api/hosts";
import { packs } from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { CopyButton } from "../../parts/Copy";
import { ButtonLink } from "../../parts/links";
import { kindOf } from "../packs/draft";
import style from "./Hosts.module.css";
import { fillOf, keyOf, type Offer, titleOf } from "./offers";

const MonitorAll = lazy(async () => ({ default: (await import("./MonitorAll")).MonitorAll }));
const ALLOW = "sudo /usr/local/bin/watchkeep agent allow-containers";

interface FoundProps {
  host: string;
  project: string | undefined;
  found: readonly FoundService[];
  needsPermission: boolean;
}

export function DiscoveredServices({ host, project, found, needsPermission }: FoundProps) {
  const { t, i18n } = useTranslation();
  const may = useMayChange("exporter");
  // A copy, since the host's offers shrink while the dialog saves them.
  const [accepting, setAccepting] = useState<Offer[]>();
  const all = useQuery({ ...packs(known(i18n.language)), enabled: found.length > 0 });
  const offers = found.flatMap((each) => {
    const pack = all.data?.find(({ name }) => name === each.pack);
    return pack && !(needsPermission && pack.name === "containers") ? [{ ...each, pack }] : [];
  });
  if (offers.length === 0 && !needsPermission && !accepting) return null;
  return (
    <>
      <ul className={style.found}>
        {needsPermission ? (
          <li>
            <span>
              {t("hosts.allow_containers")} <code>{ALLOW}</code>
            </span>
            <CopyButton value={ALLOW} />
          </li>
        ) : null}
        {offers.length > 0 ? (
          <li>
            <strong>{t("hosts.found", { host })}</strong>
          </li>
        ) : null}
        {offers.map((offer) => (
          <OfferLine key={keyOf(offer)} host={host} offer={offer} />
        ))}
        {may && offers.length > 1 ? (
          <li>
            <Button size="compact-sm" onClick={() => setAccepting(offers)}>
              {t("hosts.monitor_all")}
            </Button>
          </li>
        ) : null}
      </ul>
      {accepting ? (
        <Suspense>
          <MonitorAll
            host={host}
            project={project}
            offers={accepting}
            close={() => setAccepting(undefined)}
          />
        </Suspense>
      ) : null}
    </>
  );
}

function OfferLine({ host, offer }: { host: string; offer: Offer }) {
  const { t } = useTranslation();
  const { pack, port, container, values } = offer;
  const may = useMayChange(kindOf(pack));
  const words = { service: titleOf(offer), host };
  const hasPort = port !== 0 && !container;
  return (
    <li>
      <span>{hasPort ? t("hosts.service_port", { ...words, port }) : words.service}</span>
      {may ? (
        <ButtonLink
          to="/packs/$name"
          params={{ name: pack.name }}
          search={{ host, fill: fillOf(values) }}
          variant="light"
          size="compact-sm"
          leftSection={<IconPlus size={15} aria-hidden />}
          aria-label={t("hosts.monitor_of", words)}
        >
          {t("hosts.monitor")}
        </ButtonLink>
      ) : null}
    </li>
  );
}

/** The unmonitored services found on a host, each with a button to monitor it. */
import { IconPlus } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { FoundService } from "../../api/hosts";
import { type Pack, packs } from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { kindOf } from "../packs/draft";
import style from "./Hosts.module.css";

interface FoundProps {
  host: string;
  found: readonly FoundService[];
}

export function DiscoveredServices({ host, found }: FoundProps) {
  const { i18n } = useTranslation();
  const all = useQuery({ ...packs(known(i18n.language)), enabled: found.length > 0 });
  const offers = found.flatMap((each) => {
    const pack = all.data?.find(({ name }) => name === each.pack);
    return pack ? [{ ...each, pack }] : [];
  });
  if (offers.length === 0) return null;
  return (
    <ul className={style.found}>
      {offers.map((offer) => (
        <Offer key={offer.pack.name} host={host} {...offer} />
      ))}
    </ul>
  );
}

interface OfferProps extends Omit<FoundService, "pack"> {
  host: string;
  pack: Pack;
}

function Offer({ host, pack, product, version, port, values }: OfferProps) {
  const { t } = useTranslation();
  const may = useMayChange(kindOf(pack));
  const words = { service: product && version ? `${product} ${version}` : pack.title, host };
  return (
    <li>
      <span>{port === 0 ? t("hosts.found_without_port", words) : t("hosts.found", { ...words, port })}</span>
      {may ? (
        <ButtonLink
          to="/packs/$name"
          params={{ name: pack.name }}
          search={{ host, fill: Object.entries(values).map((pair) => pair.join("=")) }}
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

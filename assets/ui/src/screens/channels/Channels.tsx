/** The channels: where each leads, whether it gets alerts, and its last delivery. */

import { useQuery } from "@tanstack/react-query";
import { Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import { receipts } from "../../api/queries";
import { AddLink } from "../../parts/AddLink";
import { LastSent } from "../../parts/LastSent";
import { ObjectList, TitleCell } from "../../parts/ObjectList";
import { Page } from "../../parts/Page";
import cells from "../../parts/Table.module.css";
import { TestButton } from "../../parts/TestButton";
import { recipients } from "../../parts/useReach";
import { Unused } from "../recipients/Unused";
import style from "./Channels.module.css";
import { Kind } from "./Kind";
import { NoFallbackChannel } from "./NoFallbackChannel";

/** The number of recent receipts searched. */
const NEWEST = 500;

export function Channels() {
  const { t, i18n } = useTranslation();
  const contacts = useQuery(objects("contact")).data?.items ?? [];
  const receivers = useQuery(objects("receiver")).data?.items ?? [];
  const newest = useQuery(receipts(NEWEST)).data?.items;
  const list = (items: string[]) => new Intl.ListFormat(i18n.language, { style: "narrow" }).format(items);
  return (
    <Page
      title={t("channels.title")}
      lead={t("channels.lead")}
      actions={<AddLink kind="channel" to="/channels/new" text={t("channels.new")} />}
    >
      <ObjectList
        kind="channel"
        label={t("channels.title")}
        empty={{ title: t("channels.none"), text: t("channels.none_text") }}
        head={
          <tr>
            <th>{t("form.name")}</th>
            <th>{t("channels.type")}</th>
            <th>{t("channels.to")}</th>
            <th>{t("sent.last")}</th>
            <th>{t("sent.test")}</th>
          </tr>
        }
        row={(channel) => (
          <tr key={channel.name}>
            <TitleCell object={channel}>
              <Link to="/channels/$name" params={{ name: channel.name }} className={cells.link}>
                {titleOf(channel)}
              </Link>
            </TitleCell>
            <td>
              <Kind kind={channel.spec.type} />
            </td>
            <td className={style.to}>
              {list(recipients(channel.spec, contacts))}
              <Unused kind="channel" name={channel.name} />
            </td>
            <td>
              <LastSent receipts={newest?.filter((receipt) => receipt.channel === channel.name)} />
            </td>
            <td data-nowrap>
              <TestButton kind="channel" name={channel.name} title={titleOf(channel)} spec={channel.spec} />
            </td>
          </tr>
        )}
      />
      {receivers.length > 0 ? <NoFallbackChannel /> : null}
      <Outlet />
    </Page>
  );
}

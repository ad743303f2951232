/** A region's recent notifications and whether they arrived. */
import { useTranslation } from "react-i18next";
import type { Receipt } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip } from "../../parts/Chip";
import { Empty } from "../../parts/Empty";
import { receiverWords } from "../../parts/receipt";
import { Table } from "../../parts/Table";
import { looks } from "../notifications/state";

export function RegionReceipts({ receipts }: { receipts: readonly Receipt[] }) {
  const { t } = useTranslation();
  return (
    <Card title={t("regions.receipts")} flush>
      {receipts.length === 0 ? (
        <Empty title={t("regions.no_receipts")} />
      ) : (
        <Table
          label={t("regions.receipts")}
          head={
            <tr>
              <th>{t("regions.column.state")}</th>
              <th>{t("alerts.column.alert")}</th>
              <th>{t("regions.receiver")}</th>
              <th data-wide>{t("regions.sent")}</th>
            </tr>
          }
        >
          {receipts.map((receipt) => (
            <Row key={receipt.id} receipt={receipt} />
          ))}
        </Table>
      )}
    </Card>
  );
}

function Row({ receipt }: { receipt: Receipt }) {
  const { t } = useTranslation();
  const [tone, icon] = looks[receipt.state];
  const names = [...new Set(receipt.alerts.map(({ name }) => name))].join(", ");
  return (
    <tr>
      <td>
        <Chip tone={tone} icon={icon} text={t(`receipt.${receipt.state}`)} />
      </td>
      <td>{names || "–"}</td>
      <td>{[receiverWords(t, receipt.receiver), receipt.channel].filter(Boolean).join(" · ") || "–"}</td>
      <td data-wide data-quiet data-nowrap>
        <Ago at={receipt.at} />
      </td>
    </tr>
  );
}

/** Shown when someone else has saved the object that is being edited: both versions, side by side. */
import { Alert, Button, Group, Text } from "@mantine/core";
import { IconUsers } from "@tabler/icons-react";
import type { RefObject } from "react";
import { useTranslation } from "react-i18next";
import { Ago } from "./Ago";
import style from "./EditConflict.module.css";
import { Table } from "./Table";

export interface EditConflictRow {
  field: string;
  there: string;
  here: string;
}

interface MeanwhileProps {
  /** Who saved it last, and when. */
  saved: { by: string; updated: string };
  rows: readonly EditConflictRow[];
  /** Gets the focus if the user tries to save before deciding. */
  box: RefObject<HTMLDivElement | null>;
  keep: () => void;
  take: () => void;
}

export function EditConflict({ saved, rows, box, keep, take }: MeanwhileProps) {
  const { t } = useTranslation();
  return (
    <Alert
      ref={box}
      tabIndex={-1}
      color="yellow"
      variant="outline"
      role="alert"
      icon={<IconUsers aria-hidden />}
      title={t("meanwhile.title")}
    >
      <Text size="sm" mb="xs">
        <Ago at={saved.updated} focusable phrase={(time) => t("meanwhile.by", { name: saved.by, time })} />
      </Text>
      <Table
        label={t("meanwhile.title")}
        head={
          <tr>
            <th>{t("meanwhile.field")}</th>
            <th>{t("meanwhile.there")}</th>
            <th>{t("meanwhile.here")}</th>
          </tr>
        }
      >
        {rows.map(({ field, there, here }) => (
          <tr key={field}>
            <td>{field}</td>
            <td className={style.value}>{there}</td>
            <td className={style.value}>{here}</td>
          </tr>
        ))}
      </Table>
      <Text size="sm" c="dimmed" my="xs">
        {t("meanwhile.help")}
      </Text>
      <Group gap="xs">
        <Button size="xs" onClick={keep}>
          {t("meanwhile.keep")}
        </Button>
        <Button size="xs" variant="default" onClick={take}>
          {t("meanwhile.take")}
        </Button>
      </Group>
    </Alert>
  );
}

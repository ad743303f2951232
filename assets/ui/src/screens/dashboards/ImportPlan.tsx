/** What an import makes of each dashboard, panel by panel. */
import { Alert, List, Stack, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { ImportedPanel } from "../../api/dashboards";
import type { Imported, ImportedFile, ImportedObject } from "../../api/import";
import { ignoredOf } from "../../parts/dashboard/ignored";
import { fields } from "../../parts/dashboard/json";
import { allPanels, titleOfModel } from "../../parts/dashboard/parts";
import { hindranceOf, pluginsOf } from "../../parts/dashboard/source";
import { Fold } from "../../parts/Fold";
import { Table } from "../../parts/Table";
import { useUnsupportedReason } from "./useUnsupportedReason";

/** Only dashboards are accepted here, all or nothing. */
export const isImportable = ({ files }: Imported) =>
  files.length > 0 &&
  files.every(
    (file) => file.problems.length === 0 && file.objects.length > 0 && file.objects.every(isDashboard),
  );

const isDashboard = ({ kind }: ImportedObject) => kind === "dashboard";
const panelsOf = (object: ImportedObject) => object.panels ?? [];

export function ImportPlan({ answer }: { answer: Imported }) {
  const { t } = useTranslation();
  return answer.files.map((file) => (
    <Stack key={file.file} gap="xs">
      <Problems file={file} />
      {file.objects.filter(isDashboard).map((object) => (
        <One key={object.name} object={object} />
      ))}
      {file.notes.length > 0 ? (
        <Fold title={t("dashboards.import.notes", { count: file.notes.length })}>
          <List size="sm">
            {file.notes.slice(0, 50).map(({ message }) => (
              <List.Item key={message}>{message}</List.Item>
            ))}
          </List>
        </Fold>
      ) : null}
    </Stack>
  ));
}

function Problems({ file }: { file: ImportedFile }) {
  const { t } = useTranslation();
  const isOther = file.objects.some((object) => !isDashboard(object));
  const isNothing = file.objects.length === 0 && file.problems.length === 0;
  const messages = [
    ...file.problems.map(({ message }) => message),
    ...(isOther || isNothing ? [t("dashboards.import.other")] : []),
  ];
  if (messages.length === 0) return null;
  return (
    <Alert color="red" variant="outline" role="alert" title={file.file || undefined}>
      <List size="sm">
        {messages.slice(0, 50).map((message) => (
          <List.Item key={message}>{message}</List.Item>
        ))}
      </List>
    </Alert>
  );
}

function One({ object }: { object: ImportedObject }) {
  const { t } = useTranslation();
  const panels = panelsOf(object);
  const drawn = panels.filter((panel) => panel.drawn).length;
  const title = titleOfModel(object.spec, object.name);
  const reasonText = useUnsupportedReason();
  const model = fields(object.spec);
  /** Translated if the reason is known to the portal. */
  const reasonOf = ({ id, reason = "" }: ImportedPanel) => {
    const raw = allPanels(model).find((panel) => panel.id === id);
    const hindrance = raw && hindranceOf(raw, pluginsOf(model));
    if (hindrance) return reasonText(hindrance);
    const ignored = raw ? ignoredOf(raw) : [];
    return ignored.length > 0 ? t("dashboards.ignored", { names: ignored.join(", ") }) : reason;
  };
  return (
    <div>
      <Text fw={600}>{title}</Text>
      <Text size="sm" role="status">
        {t(`dashboards.import.becomes.${object.action}`, { name: object.name })}{" "}
        {t("dashboards.import.drawn", { drawn, count: panels.length })}
      </Text>
      <Fold title={t("dashboards.import.panels")} open={drawn < panels.length}>
        <Table
          label={t("dashboards.import.panels_of", { title })}
          head={
            <tr>
              <th>{t("dashboards.import.panel")}</th>
              <th>{t("dashboards.form.type")}</th>
              <th>{t("dashboards.import.result")}</th>
            </tr>
          }
        >
          {[...panels]
            .sort((a, b) => Number(a.drawn) - Number(b.drawn))
            .map((panel, at) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: two panels may have one title
              <tr key={at}>
                <td>{panel.title || t("dashboards.untitled")}</td>
                <td>{panel.type}</td>
                <td>{panel.drawn ? t("dashboards.import.is_drawn") : reasonOf(panel)}</td>
              </tr>
            ))}
        </Table>
      </Fold>
    </div>
  );
}

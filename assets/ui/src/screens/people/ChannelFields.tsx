/** A person's own channels and quiet hours. */
import { Autocomplete, Select, Stack } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { Fold } from "../../parts/Fold";
import { ObjectsSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { TextField } from "../../parts/form/TextField";
import type { Fields } from "../../parts/form/useFields";
import { zones } from "../../parts/zones";
import type { Draft } from "./personDraft";

const severities = ["info", "warning", "critical"] as const;

export function ChannelFields({ fields }: { fields: Fields<Draft> }) {
  const { t } = useTranslation();
  const { draft, set, field } = fields;
  const { from, to, zone, up_to } = draft;
  return (
    <Fold title={t("people.contact.more")} open={draft.channels.length > 0 || from !== ""}>
      <Stack gap="md">
        <ObjectsSelect
          kind="channel"
          label={t("people.contact.channels")}
          value={draft.channels}
          change={(channels) => set({ channels })}
          field={field("channels", t("people.contact.channels_help"))}
        />
        <Row>
          <TextField
            fields={fields}
            name="from"
            help={t("people.contact.quiet_help")}
            type="time"
            label={t("people.contact.quiet_from")}
          />
          <TextField fields={fields} name="to" type="time" label={t("people.contact.quiet_to")} />
        </Row>
        {from === "" && to === "" ? null : (
          <Row>
            <Select
              label={t("people.contact.up_to")}
              data={severities.map((value) => ({ value, label: t(`people.contact.waits.${value}`) }))}
              value={up_to}
              onChange={(value) => set({ up_to: severities.find((each) => each === value) ?? "warning" })}
              allowDeselect={false}
            />
            <Autocomplete
              label={t("people.contact.zone")}
              data={zones()}
              limit={50}
              value={zone}
              onChange={(value) => set({ zone: value })}
            />
          </Row>
        )}
      </Stack>
    </Fold>
  );
}

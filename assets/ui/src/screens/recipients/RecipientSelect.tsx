/** One field for people, a rotation, teams and channels. */
import { Group, MultiSelect, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, useState } from "react";
import { useTranslation } from "react-i18next";
import { recipientOptions } from "../../api/recipients";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { AddInline } from "../../parts/form/AddInline";
import type { FieldProps } from "../../parts/form/useFields";
import { nameList } from "../../parts/nameList";
import { kindOf, kinds, normalized } from "./receiver";

const RotationForm = lazy(async () => {
  const [module] = await Promise.all([import("../oncall/RotationForm"), texts("oncall")]);
  return { default: module.RotationForm };
});
const ChannelForm = lazy(async () => {
  const [module] = await Promise.all([import("../channels/ChannelForm"), texts("channels")]);
  return { default: module.ChannelFormInside };
});

interface RecipientSelectProps {
  label: string;
  /** Its rotations and channels are offered beside the shared ones. */
  project: string;
  value: string[];
  change: (recipients: string[]) => void;
  field?: Partial<FieldProps>;
  /** Offered first. */
  extra?: { value: string; label: string }[];
  /** Without the buttons and hints, which the field above it has. */
  isSecondary?: boolean;
}

export function RecipientSelect({
  label,
  project,
  value,
  change,
  field,
  extra = [],
  isSecondary,
}: RecipientSelectProps) {
  const { t, i18n } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  const [addsRotations, addsChannels] = [useMayChange("rotation"), useMayChange("channel")];
  const { items = [], allows_people = true } = useQuery(recipientOptions()).data ?? {};
  const usable = items.filter((it) => ["", project].includes(it.project) || value.includes(it.id));
  const groups = kinds.map((kind) => ({
    group: t(`recipients.kind.${kind}`),
    items: usable
      .filter(({ id }) => kindOf(id) === kind)
      .map((it) => ({
        value: it.id,
        label: it.title,
        disabled: !allows_people && ["contact", "team"].includes(kind),
      })),
  }));
  const unreachable = usable.filter((it) => it.unreachable && value.includes(it.id));
  const set = (recipients: string[]) => {
    change(normalized(recipients));
    // The open list would cover the fields and buttons below.
    setOpen(false);
  };
  return (
    <Stack gap={4}>
      <MultiSelect
        {...field}
        label={label}
        data={[...extra, ...groups.filter((it) => it.items.length > 0)]}
        value={value}
        onChange={set}
        dropdownOpened={isOpen}
        onDropdownOpen={() => setOpen(true)}
        onDropdownClose={() => setOpen(false)}
        placeholder={value.length === 0 ? t("recipients.placeholder") : ""}
        nothingFoundMessage={t("recipients.nothing_found")}
        searchable
      />
      {unreachable.length > 0 ? (
        <Text size="sm" c="var(--wk-warning)">
          {t("recipients.unreachable", { names: nameList(unreachable, i18n.language) })}
        </Text>
      ) : null}
      {isSecondary ? null : (
        <Group gap={4}>
          {allows_people ? null : <Text size="sm">{t("recipients.needs_upgrade")}</Text>}
          {addsRotations ? (
            <AddInline
              text={t("recipients.add_rotation")}
              added={(name) => set([...value, `rotation/${name}`])}
              form={(close) => <RotationForm existing={undefined} close={close} />}
            />
          ) : null}
          {addsChannels ? (
            <AddInline
              text={t("recipients.add_channel")}
              added={(name) => set([...value, `channel/${name}`])}
              form={(close) => <ChannelForm close={close} />}
            />
          ) : null}
        </Group>
      )}
    </Stack>
  );
}

/** A rotation: who takes turns, when they hand over, and on which days it is otherwise. */
import { Autocomplete, Input, Select, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { RotationResource } from "../../api/onCall";
import { people } from "../../api/people";
import { useMayChangeShared } from "../../app/session";
import { isDate, mondayOf, today } from "../../parts/days";
import { Facets } from "../../parts/Facets";
import { Editor } from "../../parts/form/Editor";
import { ObjectsSelect } from "../../parts/form/inputs";
import { OwnerField, useOwner } from "../../parts/form/OwnerField";
import { Row } from "../../parts/form/Row";
import { first, isName, ownerFault } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import { type Faults, useFields } from "../../parts/form/useFields";
import { nameList } from "../../parts/nameList";
import { type Weekday, weekdayChoices, weekdays } from "../../parts/weekdays";
import { ownZone, zones } from "../../parts/zones";
import { DaysFields } from "./DaysFields";
import { areWhole, type DaysDraft, daysDraft, daysSpec } from "./draft";

interface Draft {
  name: string;
  title: string;
  /** None = it is shared. */
  project: string;
  contacts: string[];
  every: "day" | "week";
  length: string;
  staffed: Weekday[];
  starts: string;
  handover: string;
  zone: string;
  swaps: DaysDraft[];
  away: DaysDraft[];
}

const lengths = ["week", "day"] as const;

const faultsOf = ({
  name,
  contacts,
  length,
  staffed,
  starts,
  handover,
  swaps,
  away,
}: Draft): Faults<Draft> => ({
  name: first([name !== "", "required"], [isName(name), "name"]),
  contacts: first([contacts.length > 0, "required"]),
  length: first([/^[1-9]\d*$/.test(length), "required"]),
  staffed: first([staffed.length > 0, "required"]),
  starts: first([isDate(starts), "required"]),
  handover: first([handover !== "", "required"]),
  swaps: first([areWhole(swaps), "required"]),
  away: first([areWhole(away), "required"]),
});

interface RotationFormProps {
  existing: RotationResource | undefined;
  close: (name?: string) => void;
}

export function RotationForm({ existing, close }: RotationFormProps) {
  const { t, i18n } = useTranslation();
  const [owner, shared] = [useOwner("rotation"), useMayChangeShared("rotation")];
  const unreachable = useQuery(people()).data?.items.filter((it) => it.unreachable) ?? [];
  const spec = existing?.spec;
  const [start] = useState<Draft>(() => ({
    name: existing?.name ?? "",
    title: spec?.title ?? "",
    project: spec ? (spec.project ?? "") : owner,
    contacts: spec?.contacts ?? [],
    every: spec?.every ?? "week",
    length: String(spec?.length ?? 1),
    staffed: spec?.weekdays?.length ? spec.weekdays : [...weekdays],
    starts: spec?.starts ?? mondayOf(today()),
    handover: spec?.handover ?? "09:00",
    zone: spec ? (spec.zone ?? "UTC") : ownZone(),
    swaps: (spec?.swaps ?? []).map(daysDraft),
    away: (spec?.away ?? []).map(daysDraft),
  }));
  const fields = useFields<Draft>(start, (draft) => ({
    ...faultsOf(draft),
    project: ownerFault(draft, shared),
  }));
  const { draft, set, field } = fields;
  const { title, project, contacts, every, length, staffed, starts, handover, zone, swaps, away } = draft;
  return (
    <Editor
      kind="rotation"
      existing={existing}
      fields={fields}
      document={{
        kind: "rotation",
        name: draft.name,
        labels: existing?.labels ?? {},
        spec: {
          ...(title.trim() === "" ? {} : { title: title.trim() }),
          ...(project === "" ? {} : { project }),
          contacts,
          every,
          ...(length === "1" ? {} : { length: Number(length) }),
          ...(staffed.length === weekdays.length
            ? {}
            : { weekdays: weekdays.filter((day) => staffed.includes(day)) }),
          starts,
          handover,
          zone,
          ...(swaps.length === 0 ? {} : { swaps: swaps.map(daysSpec) }),
          ...(away.length === 0 ? {} : { away: away.map(daysSpec) }),
        },
      }}
      close={close}
    >
      <OwnerField kind="rotation" value={project} change={(project) => set({ project })} field={field} />
      <ObjectsSelect
        kind="contact"
        label={t("oncall.contacts")}
        value={contacts}
        change={(contacts) => set({ contacts })}
        field={field("contacts", t("oncall.contacts_help"))}
        placeholder={t("form.choose")}
        required
      />
      <Text size="sm" c="dimmed">
        {unreachable.length > 0
          ? t("oncall.no_address", { names: nameList(unreachable, i18n.language) })
          : null}{" "}
        {t("oncall.missing")}{" "}
        <Link to="/people" target="_blank">
          {t("nav.people")}
        </Link>
      </Text>
      <Row>
        <TextField
          fields={fields}
          name="length"
          type="number"
          min={1}
          max={365}
          label={t("oncall.count")}
          withAsterisk
        />
        <Select
          label={t("oncall.every")}
          data={lengths.map((value) => ({ value, label: t(`oncall.length.${value}`) }))}
          value={every}
          onChange={(value) => set({ every: lengths.find((each) => each === value) ?? "week" })}
          allowDeselect={false}
        />
        <TextField
          fields={fields}
          name="starts"
          help={t("oncall.starts_help")}
          type="date"
          label={t("oncall.starts")}
          withAsterisk
        />
      </Row>
      <Row>
        <TextField fields={fields} name="handover" type="time" label={t("oncall.handover")} withAsterisk />
        <Autocomplete
          label={t("oncall.zone")}
          data={zones()}
          limit={50}
          value={zone}
          onChange={(zone) => set({ zone })}
        />
      </Row>
      <Input.Wrapper
        label={t("oncall.weekdays")}
        labelElement="div"
        descriptionProps={{ mb: 6 }}
        description={t("oncall.weekdays_help")}
        error={field("staffed").error}
      >
        <Facets
          label={t("oncall.weekdays")}
          values={weekdayChoices(i18n.language, "short")}
          chosen={staffed}
          choose={(staffed) => set({ staffed })}
        />
      </Input.Wrapper>
      <DaysFields what="swaps" days={swaps} change={(swaps) => set({ swaps })} error={field("swaps").error} />
      <DaysFields what="away" days={away} change={(away) => set({ away })} error={field("away").error} />
    </Editor>
  );
}

/** Gives a day to somebody else: one press for the list, one for the person. It can be undone. */
import { Button, Menu } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { replace } from "../../api/changes";
import { objects, titleOf } from "../../api/objects";
import type { OnCallDay, RotationResource } from "../../api/onCall";
import { useMayChangeThis } from "../../app/session";
import { midnight } from "../../parts/days";
import { useUndo } from "../../parts/useUndo";
import { SwapHours } from "./SwapHours";
import { taken } from "./swap";

interface SwapProps {
  object: RotationResource | undefined;
  day: OnCallDay;
  /** Receives the error, or nothing to clear it. */
  failed: (error: unknown) => void;
}

export function Swap({ object, day, failed }: SwapProps) {
  const { t, i18n } = useTranslation();
  const may = useMayChangeThis("rotation", object?.spec);
  const contacts = useQuery(objects("contact")).data?.items ?? [];
  const undo = useUndo();
  const [busy, setBusy] = useState(false);
  const [byHour, setByHour] = useState(false);
  if (object === undefined || !may) return null;
  const called = (name: string) => {
    const contact = contacts.find((each) => each.name === name);
    return contact ? titleOf(contact) : name;
  };
  const date = new Intl.DateTimeFormat(i18n.language, { weekday: "long", timeZone: "UTC" });
  const weekday = date.format(midnight(day.date));
  const give = async (contact: string) => {
    setBusy(true);
    failed(null);
    const message = t("oncall.taken", { name: called(contact), day: weekday });
    try {
      const { kind, name, labels, spec, revision } = object;
      const document = { kind, name, labels, spec: taken(spec, day.date, contact) };
      undo(message, await replace("rotations", document, revision, message));
    } catch (error) {
      failed(error);
    }
    setBusy(false);
  };
  const others = [...new Set(object.spec.contacts)].filter((name) => name !== day.contact);
  return (
    <>
      <Menu position="bottom-end" withinPortal>
        <Menu.Target>
          <Button
            size="compact-sm"
            variant="default"
            loading={busy}
            aria-label={t("oncall.swap_of", { day: weekday, name: day.title || t("oncall.nobody") })}
          >
            {t("oncall.swap")}
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          {others.map((name) => (
            <Menu.Item key={name} onClick={() => void give(name)}>
              {called(name)}
            </Menu.Item>
          ))}
          <Menu.Item onClick={() => setByHour(true)}>{t("oncall.hours")}</Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {byHour ? (
        <SwapHours object={object} day={day} weekday={weekday} close={() => setByHour(false)} />
      ) : null}
    </>
  );
}

/** Rows and panels with the handles to change, move and resize them, by pointer or by keys. */
import { ActionIcon, Group, Tooltip } from "@mantine/core";
import {
  IconArrowsMove,
  IconChevronDown,
  IconCopy,
  IconPencil,
  IconTrash,
  type TablerIcon,
} from "@tabler/icons-react";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Model } from "../../api/dashboards";
import {
  idOf,
  movedPanel,
  movedRow,
  movedToPart,
  titleOf,
  withNewPanel,
  withoutPanel,
} from "../../parts/dashboard/edit";
import { type Chosens, inText } from "../../parts/dashboard/interpolate";
import type { Fields } from "../../parts/dashboard/json";
import { allowed, arranged, endOf, type Place, placeOf } from "../../parts/dashboard/layout";
import { type Part, partsOf } from "../../parts/dashboard/parts";
import board from "./Board.module.css";
import style from "./Editing.module.css";
import { Panel } from "./Panel";
import { type Pull, stepOf, usePull } from "./usePull";

interface EditedPartsProps {
  model: Model;
  chosens: Chosens;
  change: (step: (model: Model) => Model) => void;
  edit: (id: number) => void;
}

export function EditedParts({ model, chosens, change, edit }: EditedPartsProps) {
  const parts = partsOf(model);
  return parts.map((part, at) => (
    <div key={part.row ? idOf(part.row) : "top"} data-part={at}>
      {part.row ? <Row {...{ chosens, change, edit }} row={part.row} /> : null}
      <Panels {...{ part, at, parts, chosens, change, edit }} />
    </div>
  ));
}

interface ToolProps {
  label: string;
  icon: TablerIcon;
  /** Upside down. */
  isTurned?: boolean;
  act: () => void;
}

function Tool({ label, icon: Icon, isTurned = false, act }: ToolProps) {
  return (
    <Tooltip label={label}>
      <ActionIcon variant="subtle" color="gray" size={24} aria-label={label} onClick={act}>
        <Icon size={15} aria-hidden style={isTurned ? { rotate: "180deg" } : undefined} />
      </ActionIcon>
    </Tooltip>
  );
}

interface RowProps extends Omit<EditedPartsProps, "model"> {
  row: Fields;
}

function Row({ row, chosens, change, edit }: RowProps) {
  const { t } = useTranslation();
  const id = idOf(row) ?? 0;
  const title = inText(titleOf(row), chosens) || t("dashboards.untitled_row");
  return (
    <Group gap={4} mt={6}>
      <h2 className={board.row}>{title}</h2>
      <Tool label={t("dashboards.edit", { title })} icon={IconPencil} act={() => edit(id)} />
      <Tool
        label={t("dashboards.up", { title })}
        icon={IconChevronDown}
        isTurned
        act={() => change((model) => movedRow(model, id, -1))}
      />
      <Tool
        label={t("dashboards.down", { title })}
        icon={IconChevronDown}
        act={() => change((model) => movedRow(model, id, 1))}
      />
      <Tool
        label={t("dashboards.remove_row", { title })}
        icon={IconTrash}
        act={() => change((model) => withoutPanel(model, id))}
      />
    </Group>
  );
}

interface PanelsProps extends Omit<EditedPartsProps, "model"> {
  part: Part;
  /** Its place among them. */
  at: number;
  parts: readonly Part[];
}

function Panels({ part, at, parts, chosens, change, edit }: PanelsProps) {
  const { t } = useTranslation();
  /** Where one would be if it was let go now. */
  const [held, setHeld] = useState<{ id: number; to: Place }>();
  const places = part.panels.map(placeOf);
  const moved = held ? part.panels.findIndex((panel) => idOf(panel) === held.id) : -1;
  const before = places[moved];
  const shown =
    held && before
      ? arranged(
          places.map((place, each) => (each === moved ? allowed(held.to) : place)),
          { at: moved, before },
        )
      : places;

  /** Over the edge of its part a panel comes to the next one. */
  const move = (id: number, from: Place, to: Place) => {
    const end = endOf(places);
    if (to.y < 0 && at > 0) {
      const above = parts[at - 1];
      return change((model) =>
        movedToPart(model, id, at - 1, { ...from, y: endOf(above?.panels.map(placeOf) ?? []) }),
      );
    }
    if (to.y > from.y && from.y + from.h >= end && at + 1 < parts.length)
      return change((model) => movedToPart(model, id, at + 1, { ...from, y: 0 }));
    change((model) => movedPanel(model, id, to));
  };
  const drop = (id: number, { place, part: into }: Pull) => {
    setHeld(undefined);
    change((model) => (into === at ? movedPanel(model, id, place) : movedToPart(model, id, into, place)));
  };

  return (
    <div className={`${board.grid} ${style.grid}`} data-grid>
      {part.panels.map((panel, each) => {
        const id = idOf(panel) ?? 0;
        const place = shown[each] ?? placeOf(panel);
        const title = inText(titleOf(panel), chosens) || t("dashboards.untitled");
        return (
          <Panel
            key={id}
            raw={panel}
            place={place}
            chosens={chosens}
            level={part.row ? 3 : 2}
            tools={
              <>
                <Handle
                  label={t("dashboards.move", { title })}
                  place={place}
                  part={at}
                  step={(by) => move(id, place, { ...place, x: place.x + by.x, y: place.y + by.y })}
                  pull={(from, by) => ({ ...from, x: from.x + by.x, y: Math.max(from.y + by.y, 0) })}
                  hold={(to) => setHeld({ id, to })}
                  drop={(pull) => drop(id, pull)}
                />
                <Tool label={t("dashboards.edit", { title })} icon={IconPencil} act={() => edit(id)} />
                <Tool
                  label={t("dashboards.double", { title })}
                  icon={IconCopy}
                  act={() => change((model) => withNewPanel(model, panel, id).model)}
                />
                <Tool
                  label={t("dashboards.remove", { title })}
                  icon={IconTrash}
                  act={() => change((model) => withoutPanel(model, id))}
                />
              </>
            }
          >
            <Handle
              isCorner
              label={t("dashboards.resize", { title })}
              place={place}
              part={at}
              step={(by) =>
                change((model) => movedPanel(model, id, { ...place, w: place.w + by.x, h: place.h + by.y }))
              }
              pull={(from, by) => ({ ...from, w: from.w + by.x, h: from.h + by.y })}
              hold={(to) => setHeld({ id, to })}
              drop={({ place: to }) => drop(id, { place: to, part: at })}
            />
          </Panel>
        );
      })}
    </div>
  );
}

interface HandleProps {
  label: string;
  place: Place;
  part: number;
  /** An arrow key was pressed. */
  step: (by: { x: number; y: number }) => void;
  /** Where it comes to when it is pulled by so many columns and lines. */
  pull: (from: Place, by: { x: number; y: number }) => Place;
  hold: (to: Place) => void;
  drop: (pull: Pull) => void;
  /** It changes the size. */
  isCorner?: boolean;
}

function Handle({ label, place, part, step, pull, hold, drop, isCorner = false }: HandleProps) {
  const pointer = usePull({ place, part, pull, hold, drop });
  return (
    <button
      type="button"
      className={isCorner ? style.corner : style.handle}
      aria-label={label}
      title={label}
      onKeyDown={(event) => {
        const by = stepOf(event.key);
        if (by === undefined) return;
        event.preventDefault();
        step(by);
      }}
      {...pointer}
    >
      {isCorner ? null : <IconArrowsMove size={15} aria-hidden />}
    </button>
  );
}

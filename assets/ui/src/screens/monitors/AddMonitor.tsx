/** The choice of what to monitor: a few kinds, some with a second choice, and a search over all of them. */
import { Button, TextInput, UnstyledButton } from "@mantine/core";
import { IconArrowLeft, IconLock, IconSearch } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link, useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { packs } from "../../api/packs";
import { known } from "../../app/i18n";
import { Dialog } from "../../parts/Dialog";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { useMissingRight } from "../../parts/NeedsRight";
import { Stale } from "../../parts/Stale";
import { allChoices, type Choice, type Group, groupIcons, matching } from "./choices";
import style from "./Monitors.module.css";
import { useBackToList } from "./useBackToList";

export function AddMonitor() {
  const { t, i18n } = useTranslation();
  const [back, navigate] = [useBackToList(), useNavigate()];
  const query = useQuery(packs(known(i18n.language)));
  const missingRight = useMissingRight();
  const [text, setText] = useState("");
  const [group, setGroup] = useState<Group>();
  const all = allChoices(t, query.data ?? [], missingRight);
  const shown = text.trim() ? matching(all, text) : all.filter((it) => it.group === group);
  const groups = text.trim() || group ? [] : (Object.keys(groupIcons) as Group[]);
  const examples = all.filter((it) => it.group && !it.missingRight).slice(0, 3);
  return (
    <Dialog opened title={t("monitor.add")} close={() => back()} size={760}>
      <TextInput
        data-autofocus
        type="search"
        aria-label={t("monitors.choice_search")}
        placeholder={[...examples.map(({ title }) => title), "…"].join(" · ")}
        leftSection={<IconSearch size={16} aria-hidden />}
        value={text}
        onChange={({ currentTarget: { value } }) => setText(value)}
        onKeyDown={({ key, nativeEvent }) => {
          const first = shown.find((it) => !it.missingRight);
          if (key === "Enter" && !nativeEvent.isComposing && first) void navigate(first.link);
        }}
      />
      <Stale query={query} title={t("list.failed")} />
      {query.isPending ? <Loading rows={6} /> : null}
      <div className={style.choices}>
        {shown.map((choice) =>
          choice.missingRight ? (
            <UnstyledButton key={JSON.stringify(choice.link)} disabled>
              <Tile {...choice} />
            </UnstyledButton>
          ) : (
            <Link key={JSON.stringify(choice.link)} {...choice.link}>
              <Tile {...choice} />
            </Link>
          ),
        )}
        {groups.map((name) => {
          const members = all.filter((it) => it.group === name);
          const isLocked = members.every((it) => it.missingRight);
          return members.length === 0 ? null : (
            <UnstyledButton key={name} disabled={isLocked} onClick={() => setGroup(name)}>
              <Tile
                icon={groupIcons[name]}
                title={t(`monitors.choice.${name}`)}
                about={t(`monitors.choice_help.${name}`)}
                missingRight={isLocked ? members[0]?.missingRight : undefined}
              />
            </UnstyledButton>
          );
        })}
      </div>
      {text.trim() && shown.length === 0 ? (
        <Empty
          title={t("form.nothing_found")}
          text={missingRight("target") ? "" : t("monitors.choice_none")}
        />
      ) : null}
      {group && !text.trim() ? (
        <Button
          autoFocus
          variant="subtle"
          mt="sm"
          leftSection={<IconArrowLeft size={15} aria-hidden />}
          onClick={() => setGroup(undefined)}
        >
          {t("monitors.choice_back")}
        </Button>
      ) : null}
    </Dialog>
  );
}

function Tile({
  icon,
  title,
  about,
  missingRight,
}: Pick<Choice, "icon" | "title" | "about" | "missingRight">) {
  const Icon = missingRight ? IconLock : icon;
  return (
    <>
      <Icon size={22} stroke={1.6} aria-hidden />
      <b>{title}</b>
      <span>{missingRight ?? about}</span>
    </>
  );
}

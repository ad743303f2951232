/** The choice of what to monitor: a few kinds, some with a second choice, and a search over all of them. */
import { Button, TextInput, UnstyledButton } from "@mantine/core";
import { IconArrowLeft, IconSearch } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link, useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { packs } from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayEverywhere, useSession } from "../../app/session";
import { Dialog } from "../../parts/Dialog";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { NeedsRight } from "../../parts/NeedsRight";
import { Stale } from "../../parts/Stale";
import { allChoices, type Choice, type Group, groupIcons, matching } from "./choices";
import style from "./Monitors.module.css";
import { useBackToList } from "./useBackToList";

export function AddMonitor() {
  const { t, i18n } = useTranslation();
  const [back, navigate] = [useBackToList(), useNavigate()];
  const query = useQuery(packs(known(i18n.language)));
  const changes = useSession().session?.changes ?? [];
  const isAdmin = useMayEverywhere("admin");
  const [text, setText] = useState("");
  const [group, setGroup] = useState<Group>();
  const all = allChoices(t, query.data ?? [], changes, isAdmin);
  const shown = text.trim() ? matching(all, text) : all.filter((it) => it.group === group);
  const groups = text.trim() || group ? [] : (Object.keys(groupIcons) as Group[]);
  return (
    <Dialog opened title={t("monitor.add")} close={() => back()} size={760}>
      <NeedsRight
        kind={(["exporter", "target", "job"] as const).find((it) => changes.includes(it)) ?? "target"}
      >
        <TextInput
          data-autofocus
          type="search"
          aria-label={t("monitors.choice_search")}
          placeholder={t("monitors.choice_search_example")}
          leftSection={<IconSearch size={16} aria-hidden />}
          value={text}
          onChange={({ currentTarget: { value } }) => setText(value)}
          onKeyDown={({ key, nativeEvent }) => {
            if (key === "Enter" && !nativeEvent.isComposing && shown[0]) void navigate(shown[0].link);
          }}
        />
        <Stale query={query} title={t("list.failed")} />
        {query.isPending ? <Loading rows={6} /> : null}
        <div className={style.choices}>
          {shown.map((choice) => (
            <Link key={JSON.stringify(choice.link)} {...choice.link}>
              <Tile {...choice} />
            </Link>
          ))}
          {groups
            .filter((name) => all.some((it) => it.group === name))
            .map((name) => (
              <UnstyledButton key={name} onClick={() => setGroup(name)}>
                <Tile
                  icon={groupIcons[name]}
                  title={t(`monitors.choice.${name}`)}
                  about={t(`monitors.choice_help.${name}`)}
                />
              </UnstyledButton>
            ))}
        </div>
        {text.trim() && shown.length === 0 ? (
          <Empty title={t("form.nothing_found")} text={t("monitors.choice_none")} />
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
      </NeedsRight>
    </Dialog>
  );
}

function Tile({ icon: Icon, title, about }: Pick<Choice, "icon" | "title" | "about">) {
  return (
    <>
      <Icon size={22} stroke={1.6} aria-hidden />
      <b>{title}</b>
      <span>{about}</span>
    </>
  );
}

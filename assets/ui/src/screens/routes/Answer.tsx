/** Who would be notified, by which route, and what might suppress it. */
import { Alert, List } from "@mantine/core";
import { IconBellOff, IconCircleCheck, IconMoon, IconUserOff } from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { Fragment } from "react";
import { useTranslation } from "react-i18next";
import type { NotifiedReceiver, RouteExplanation } from "../../api/notifications";
import { soon } from "../../parts/time";
import style from "./Routes.module.css";
import { partWords } from "./words";

export function Answer({ answer }: { answer: RouteExplanation }) {
  const { t } = useTranslation();
  const notifying = answer.told.filter(({ active, receiver }) => active && receiver);
  const people = [
    ...new Set(notifying.map(({ receiver, receiver_title }) => receiver_title || receiver || "")),
  ];
  return (
    <div className={style.answer} aria-live="polite">
      {answer.nobody ? (
        <Alert
          color="yellow"
          variant="outline"
          icon={<IconUserOff aria-hidden />}
          title={t("routes.who.nobody")}
        >
          {answer.silences.length > 0
            ? t("routes.who.silenced", { names: answer.silences.join(", ") })
            : t("routes.who.nobody_why")}
        </Alert>
      ) : (
        <Alert color="blue" variant="outline" icon={<IconCircleCheck aria-hidden />} py="sm">
          <b>{t("routes.who.told", { people: people.join(" · ") })}</b>
        </Alert>
      )}
      {answer.told.map((one, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: ways have an order and no other identity
        <Way key={at} one={one} />
      ))}
      {answer.inhibitions.length > 0 ? (
        <List size="sm" c="dimmed">
          {answer.inhibitions.map(({ name, title }) => (
            <List.Item key={name} icon={<IconBellOff size={15} aria-hidden />}>
              {t("routes.who.inhibited", { title: title || name })}{" "}
              <Link to="/routes/$kind/$name" params={{ kind: "inhibition", name }} search={true}>
                {t("routes.who.look")}
              </Link>
            </List.Item>
          ))}
        </List>
      ) : null}
    </div>
  );
}

function Way({ one }: { one: NotifiedReceiver }) {
  const { t, i18n } = useTranslation();
  const list = (items: string[]) => new Intl.ListFormat(i18n.language, { style: "narrow" }).format(items);
  return (
    <div className={style.card} data-quiet={!one.active || !one.receiver || undefined}>
      <div className={style.way}>
        {one.path.map((part, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the steps of one way never move
          <Fragment key={at}>
            <span>{partWords(t, part)}</span>
            <span aria-hidden="true">{"→"}</span>
          </Fragment>
        ))}
        {one.receiver ? (
          <b>{t("routes.who.receiver", { title: one.receiver_title || one.receiver })}</b>
        ) : (
          <span>{t("routes.nobody")}</span>
        )}
      </div>
      {one.channels.map(({ name, type, title, to }) => (
        <div key={name}>
          {t(`routes.who.${type !== "mail" ? "by" : to.length > 0 ? "by_mail" : "no_address"}`, {
            channel: title || name,
            to: list(to),
          })}
        </div>
      ))}
      {one.people.length > 0 ? (
        <div>
          {t("routes.who.people", { people: list(one.people.map(({ name, title }) => title || name)) })}
        </div>
      ) : null}
      {one.on_call ? (
        <div>
          {t(one.on_call.until ? "routes.who.on_call_until" : "routes.who.on_call", {
            name: one.on_call.title || one.on_call.name,
            until: one.on_call.until ? soon(Date.parse(one.on_call.until), i18n.language) : "",
          })}
        </div>
      ) : null}
      {(one.steps ?? []).map(({ after, receiver, receiver_title, people }, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: steps have an order and no other identity
        <div key={at}>
          {t("routes.steps.then", { after, receiver: receiver_title || receiver })}
          {people.length > 0 ? ` (${list(people.map(({ name, title }) => title || name))})` : null}
        </div>
      ))}
      {one.active ? (
        <div className={style.timing}>
          {t("routes.timing", { wait: one.group_wait, repeat: one.repeat_interval })}
        </div>
      ) : one.receiver ? (
        <div className={style.nobody}>
          <IconMoon size={16} aria-hidden />
          {one.muted_by.length > 0
            ? t("routes.who.muted", { names: list(one.muted_by) })
            : one.outside.length > 0
              ? t("routes.who.outside", { names: list(one.outside) })
              : t("routes.who.not_now")}
        </div>
      ) : null}
    </div>
  );
}

/**
 * All channel types and their fields. The gallery, the form and the saved document are built from this list. A type's
 * name is in `core.json` (`reach`); the hint on where to find its credentials is in `channels.json` (`find`).
 */
import {
  IconBell,
  IconBellRinging,
  IconBrandApple,
  IconBrandDingtalk,
  IconBrandDiscord,
  IconBrandSlack,
  IconBrandTeams,
  IconBrandTelegram,
  IconBrandWechat,
  IconLogs,
  IconMessageDots,
  IconMessages,
  IconSend,
  IconSend2,
  IconTerminal2,
  IconUrgent,
} from "@tabler/icons-react";
import { first, isBetween } from "../../parts/form/rules";
import type { Way } from "../../parts/useReach";
import { type Draft, listOf, textOf } from "./draft";
import {
  address,
  callback,
  each,
  graph,
  isAddress,
  isNumber,
  keyword,
  language,
  mention,
  needed,
  params,
  recipients,
  type Service,
  secret,
  server,
  signature,
  token,
  type Words,
  zone,
} from "./fields";
import { mail } from "./mail";
import { telephones } from "./telephones";
import { webhook } from "./webhook";

const hasToken = (draft: Draft) => textOf(draft, "token_secret") !== "";
const slackAddress = (draft: Draft) =>
  first([hasToken(draft) || textOf(draft, "address_secret") !== "", "required"]);

/** In the order in which they are offered. */
export const services: Record<Way, Service> = {
  mail,
  slack: {
    icon: IconBrandSlack,
    fields: [
      // A webhook, or a bot.
      { ...address, required: undefined, fault: slackAddress },
      { name: "token_secret", as: "secret", label: "token", help: "token_slack", fold: "bot" },
      { name: "chat", as: "text", label: "chat", help: "chat_slack", when: hasToken, required: true },
      { name: "channel", as: "text", label: "room", when: (draft) => !hasToken(draft), isRare: true },
      mention("mention_slack"),
      language,
      zone,
      { ...graph, when: hasToken },
      callback("callback_slack"),
      { ...server("https://slack.com"), when: hasToken },
    ],
  },
  teams: { icon: IconBrandTeams, fields: [address, mention("mention_teams"), language, zone] },
  telegram: {
    icon: IconBrandTelegram,
    fields: [
      token("token", "token_telegram"),
      { name: "chat", as: "text", label: "chat", help: "chat", required: true },
      { name: "thread", as: "number", label: "thread", help: "thread", fault: isNumber("thread") },
      { name: "silent", as: "check", label: "silent", start: false, isRare: true },
      mention("mention_telegram"),
      language,
      zone,
      graph,
      callback("callback_telegram"),
      server("https://api.telegram.org"),
    ],
  },
  discord: { icon: IconBrandDiscord, fields: [address, mention("mention_discord"), language, zone, graph] },
  pagerduty: {
    icon: IconUrgent,
    fields: [
      token("integration"),
      { name: "severity", as: "text", label: "severity", isRare: true },
      { name: "severity_label", as: "text", label: "severity_label", isRare: true },
      callback("callback_pagerduty"),
      server("https://events.pagerduty.com", "server_pagerduty"),
    ],
  },
  webhook,
  syslog: {
    icon: IconLogs,
    fields: [
      needed("host", "server", "host"),
      [
        {
          name: "transport",
          as: "choice",
          label: "transport",
          help: "transport",
          choices: ["tcp", "tls", "udp"],
          start: "tcp",
        },
        {
          name: "port",
          as: "number",
          label: "port",
          help: "port_syslog",
          fault: (draft) =>
            first([textOf(draft, "port") === "" || isBetween(textOf(draft, "port"), 1, 65_535), "port"]),
        },
      ],
      { name: "facility", as: "text", label: "facility", help: "facility", start: "local0" },
      language,
      zone,
      {
        name: "ca",
        as: "long",
        label: "ca",
        help: "ca",
        fold: "ca",
        when: (draft) => draft.transport === "tls",
      },
    ],
  },
  exec: { icon: IconTerminal2, fields: [needed("program", "program", "program")] },
  "wecom-robot": {
    icon: IconMessages,
    fields: [address, mention("mention_phones"), language, zone, graph],
  },
  "dingtalk-robot": {
    icon: IconBrandDingtalk,
    fields: [
      token("token", "token_dingtalk"),
      signature("sign_dingtalk"),
      keyword,
      mention("mention_phones"),
      language,
      zone,
      server("https://oapi.dingtalk.com/robot/send", "server_dingtalk"),
    ],
  },
  "feishu-robot": {
    icon: IconSend,
    fields: [address, signature("sign_feishu"), keyword, mention("mention_feishu"), language, zone],
  },
  "wecom-app": {
    icon: IconMessageDots,
    fields: [
      [
        needed("corp_id", "corp_id", "corp_id"),
        {
          name: "agent_id",
          as: "number",
          label: "agent_id",
          required: true,
          fault: isNumber("agent_id"),
        },
      ],
      secret("app_secret", "app_secret"),
      {
        name: "users",
        as: "list",
        label: "users",
        help: "users",
        fault: (draft) =>
          first([
            ["users", "departments", "tags"].some((name) => listOf(draft, name).length > 0),
            "recipients",
          ]),
      },
      [
        { name: "departments", as: "numbers", label: "departments", help: "numbers" },
        { name: "tags", as: "numbers", label: "tags", help: "numbers" },
      ],
      language,
      zone,
      callback("callback_wecom"),
      server("https://qyapi.weixin.qq.com"),
    ],
  },
  "dingtalk-app": {
    icon: IconBrandDingtalk,
    fields: [
      needed("app_id", "app_id", "app_id_dingtalk"),
      secret("app_secret", "app_secret"),
      [
        {
          name: "agent_id",
          as: "number",
          label: "agent_id",
          help: "agent_id_dingtalk",
          fault: (draft) =>
            first([textOf(draft, "agent_id") !== "" || textOf(draft, "robot_code") !== "", "required"]) ??
            isNumber("agent_id")(draft),
        },
        {
          name: "robot_code",
          as: "text",
          label: "robot_code",
          help: "robot_code",
          when: (draft) => textOf(draft, "agent_id") === "",
        },
      ],
      each("people_dingtalk"),
      language,
      zone,
      {
        name: "url",
        as: "text",
        label: "url",
        help: "server_dingtalk_app",
        fault: isAddress("url"),
        fold: "server",
      },
    ],
  },
  "feishu-app": {
    icon: IconSend2,
    fields: [
      needed("app_id", "app_id", "app_id_feishu"),
      secret("app_secret", "app_secret"),
      each("people_feishu"),
      language,
      zone,
      graph,
      callback("callback_feishu"),
      server("https://open.feishu.cn", "server_feishu"),
    ],
  },
  wechat: {
    icon: IconBrandWechat,
    fields: [
      needed("app_id", "app_id", "app_id_wechat"),
      secret("app_secret", "app_secret"),
      needed("template", "template"),
      params,
      ...recipients("people", "people_wechat"),
      { ...callback("callback_wechat"), fold: "arrived" },
      language,
      zone,
      server("https://api.weixin.qq.com"),
    ],
  },
  ...telephones,
  bark: {
    icon: IconBrandApple,
    fields: [
      token("device"),
      { name: "encrypt_secret", as: "secret", label: "encryption", help: "encryption", fold: "encryption" },
      language,
      zone,
      server("https://api.day.app"),
    ],
  },
  ntfy: {
    icon: IconBellRinging,
    fields: [
      { name: "topic", as: "text", label: "topic", required: true },
      { name: "token_secret", as: "secret", label: "token", help: "token_ntfy" },
      language,
      zone,
      server("https://ntfy.sh"),
    ],
  },
  gotify: {
    icon: IconBell,
    fields: [
      { name: "url", as: "text", label: "url", help: "server", required: true, fault: isAddress("url") },
      token("token"),
      language,
      zone,
    ],
  },
};

export const isWay = (text: string): text is Way => Object.hasOwn(services, text);

/** What people in China use most, in this order. */
const inChina: readonly Way[] = [
  "wecom-robot",
  "dingtalk-robot",
  "feishu-robot",
  "wecom-app",
  "dingtalk-app",
  "feishu-app",
  "wechat",
  "aliyun-sms",
  "tencent-sms",
  "aliyun-voice",
  "tencent-voice",
  "mail",
  "webhook",
  "bark",
];

/** The values available to a template variable. */
export const templateWords = [
  "status",
  "name",
  "severity",
  "instance",
  "summary",
  "count",
  "time",
  "receiver",
  "cluster",
] as const satisfies readonly (keyof Words["word"])[];

/** All types; for Chinese readers, those used in China come first. */
export function offered(language: string): Way[] {
  const all = Object.keys(services) as Way[];
  return language.startsWith("zh") ? [...inChina, ...all.filter((type) => !inChina.includes(type))] : all;
}

/**
 * Messages as chats show them, drawn from what their services were sent, by their documentation alone. What a
 * service does not read as markup stands there as it was sent.
 */

const escaped = (text: string) =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");

const link = (label: string, url: string) => `<a href="${url}">${label}</a>`;
const button = (label: string, url: string) => `<a class="button" href="${escaped(url)}">${escaped(label)}</a>`;
const paragraph = (text: string) => `<p>${escaped(text)}</p>`;

/** What WeCom, DingTalk and Discord read of Markdown. Where a mark can be `written`, a backslash stands before it. */
function markdown(source: string, written: boolean): string {
  const marks: string[] = [];
  const keep = (_: string, mark: string) => `\uE000${marks.push(escaped(mark)) - 1}\uE001`;
  const text = written ? source.replace(/\\(.)/g, keep) : source;
  const drawn = (line: string) => {
    const html = escaped(line)
      .replace(/\[([^\]]+)\]\((https?:[^)\s]+)\)/g, (_, label: string, url: string) => link(label, url))
      .replace(/&lt;font color=&quot;(\w+)&quot;&gt;(.*?)&lt;\/font&gt;/g, '<span class="$1">$2</span>')
      .replace(/\*\*(.+?)\*\*/g, "<b>$1</b>");
    if (/^#+ /.test(html)) return `<h2>${html.replace(/^#+ /, "")}</h2>`;
    return html.startsWith("&gt;") ? `<blockquote>${html.slice(4)}</blockquote>` : `<p>${html}</p>`;
  };
  const html = text.split("\n").map(drawn).join("");
  return html.replace(/\uE000(\d+)\uE001/g, (_, n: string) => marks[Number(n)] ?? "");
}

interface Wecom {
  markdown: { content: string };
}

const wecom = ({ markdown: { content } }: Wecom) => markdown(content, false);

interface Dingtalk {
  actionCard: { text: string; btns: { title: string; actionURL: string }[] };
}

const dingtalk = ({ actionCard: { text, btns } }: Dingtalk) =>
  markdown(text, true) + btns.map((it) => button(it.title, it.actionURL)).join("");

interface Feishu {
  card: {
    header: { template: string; title: { content: string } };
    elements: { text?: { content: string }; actions?: { text: { content: string }; url: string }[] }[];
  };
}

function feishu({ card: { header, elements } }: Feishu): string {
  const parts = elements.flatMap(({ text, actions }) => [
    ...(text ? [paragraph(text.content)] : []),
    ...(actions ?? []).map((it) => button(it.text.content, it.url)),
  ]);
  return `<h2 class="${header.template}">${escaped(header.title.content)}</h2>${parts.join("")}`;
}

interface Slack {
  text: string;
  attachments: { color: string; title: string; text: string }[];
}

/** Three characters are written as entities there, so that only links are left between angle brackets. */
function slack({ text, attachments }: Slack): string {
  const read = (text: string) =>
    text.replace(/<(https?:[^|>]+)\|([^>]+)>/g, (_, url: string, label: string) => link(label, url));
  const attached = attachments.map(
    (it) => `<blockquote style="border-color: ${it.color}"><b>${it.title}</b><p>${read(it.text)}</p></blockquote>`,
  );
  return `<p>${read(text)}</p>${attached.join("")}`;
}

interface Teams {
  attachments: {
    content: {
      body: {
        inlines?: { text: string; weight?: string; color?: string }[];
        actions?: { title: string; url: string }[];
      }[];
    };
  }[];
}

function teams({ attachments }: Teams): string {
  const blocks = attachments.flatMap(({ content }) => content.body);
  const parts = blocks.map(({ inlines, actions }) => {
    const runs = (inlines ?? []).map(
      ({ text, weight, color }) =>
        `<span class="${color ?? ""}">${weight === "Bolder" ? `<b>${escaped(text)}</b>` : escaped(text)}</span>`,
    );
    return `<p>${runs.join("")}</p>${(actions ?? []).map((it) => button(it.title, it.url)).join("")}`;
  });
  return parts.join("");
}

interface Discord {
  embeds: { title: string; description: string; color: number }[];
  components?: { components: { label: string; url: string }[] }[];
}

function discord({ embeds, components }: Discord): string {
  const embed = embeds.map(({ title, description, color }) => {
    const bar = `border-color: #${color.toString(16).padStart(6, "0")}`;
    return `<blockquote style="${bar}">${markdown(`**${title}**\n${description}`, true)}</blockquote>`;
  });
  const buttons = (components ?? []).flatMap((row) => row.components);
  return embed.join("") + buttons.map((it) => button(it.label, it.url)).join("");
}

const STYLE = `
  body { background: #e9ebee; font: 15px/1.45 system-ui, "WenQuanYi Micro Hei", sans-serif; margin: 1rem; }
  main { background: #fff; border-radius: 8px; padding: 0.75rem; overflow-wrap: anywhere; }
  p, h1, h2 { margin: 0 0 0.4rem; white-space: pre-wrap; } h1, h2 { font-size: 1rem; }
  blockquote { border-left: 4px solid #ccc; margin: 0 0 0.4rem; padding-left: 0.6rem; }
  .button { border: 1px solid #bbb; border-radius: 6px; display: block; margin: 0.4rem 0; padding: 0.4rem; text-align: center; }
  .warning, .Attention, .red { color: #b3261e; } .info, .Good, .green { color: #1e6b34; }`;

/** By the `type` of a channel. */
const CHATS = {
  "wecom-robot": (body: unknown) => wecom(body as Wecom),
  "dingtalk-robot": (body: unknown) => dingtalk(body as Dingtalk),
  "feishu-robot": (body: unknown) => feishu(body as Feishu),
  slack: (body: unknown) => slack(body as Slack),
  teams: (body: unknown) => teams(body as Teams),
  discord: (body: unknown) => discord(body as Discord),
};

export type Chat = keyof typeof CHATS;
export const chats = Object.keys(CHATS) as Chat[];

/** A page with the message. */
export function shown(chat: Chat, body: unknown): string {
  return `<!doctype html><meta charset="utf-8"><title>${chat}</title><style>${STYLE}</style><main>${CHATS[chat](body)}</main>`;
}

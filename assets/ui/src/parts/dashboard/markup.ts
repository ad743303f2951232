/**
 * Parses a panel's Markdown or HTML into a tree of a few safe elements. The renderer builds elements from the tree, so
 * the text is never interpreted as part of the page.
 */
import { safeLink } from "../safeLink";

export type Tag =
  | "title"
  | "p"
  | "ul"
  | "ol"
  | "li"
  | "pre"
  | "quote"
  | "rule"
  | "table"
  | "tr"
  | "td"
  | "strong"
  | "em"
  | "code"
  | "a"
  | "br";

export interface Element {
  tag: Tag;
  /** A link's sanitised target. */
  href?: string;
  inner: readonly Markup[];
}
export type Markup = string | Element;

const element = (tag: Tag, ...inner: readonly Markup[]): Element => ({ tag, inner });
const link = (to: string, ...inner: readonly Markup[]): Markup => {
  const href = safeLink(to);
  return href === undefined ? element("strong", ...inner) : { tag: "a", href, inner };
};

const inline =
  /(`+)([\s\S]+?)\1|!?\[([^\]]*)\]\(\s*<?([^\s)>]*)>?[^)]*\)|(\*\*|__)(?=\S)([\s\S]*?\S)\5(?![*_])|(?<![\w*])([*_])(?=\S)([\s\S]*?\S)\7(?![\w*])|<(https?:[^\s>]+)>|<br\s*\/?>|<\/?[a-z][^<>]*>|\\([\\`*_[\]#<>|-])/i;

/** Code, links, bold and slanted text; tags of HTML are left out. */
export function inlineOf(text: string): Markup[] {
  const found = inline.exec(text);
  if (!found) return text === "" ? [] : [text];
  const [whole, , code, label, to, , bold, , slanted, address, escaped] = found;
  const made = (): Markup[] => {
    if (code !== undefined) return [element("code", code)];
    if (to !== undefined) return [link(to, ...inlineOf(label || to))];
    if (bold !== undefined) return [element("strong", ...inlineOf(bold))];
    if (slanted !== undefined) return [element("em", ...inlineOf(slanted))];
    if (address !== undefined) return [link(address, address)];
    if (escaped !== undefined) return [escaped];
    return /^<br/i.test(whole) ? [element("br")] : [];
  };
  const before = text.slice(0, found.index);
  return [...(before === "" ? [] : [before]), ...made(), ...inlineOf(text.slice(found.index + whole.length))];
}

const bullet = /^\s*(?:[-*+]|(\d+)[.)])\s+(.*)$/;
const cells = (line: string) =>
  line
    .trim()
    .replace(/^\||\|$/g, "")
    .split("|");
const isTable = (lines: readonly string[], at: number) =>
  lines[at]?.includes("|") === true &&
  /^[\s|:-]*-[\s|:-]*$/.test(lines[at + 1] ?? "") &&
  lines[at + 1]?.includes("|") === true;
const starts = (lines: readonly string[], at: number) =>
  /^\s*$|^#{1,6}\s|^\s*(```|~~~)|^>|^\s*([-*_])(\s*\2){2,}\s*$/.test(lines[at] ?? "") ||
  bullet.test(lines[at] ?? "") ||
  isTable(lines, at);

export function markdown(text: string): Element[] {
  const lines = text.replace(/\r\n?/g, "\n").split("\n");
  const blocks: Element[] = [];
  let at = 0;
  /** Takes lines while the predicate holds. */
  const take = (holds: (line: string, at: number) => boolean) => {
    const from = at;
    while (at < lines.length && holds(lines[at] ?? "", at)) at += 1;
    return lines.slice(from, at);
  };
  while (at < lines.length) {
    const line = lines[at] ?? "";
    const heading = /^#{1,6}\s+(.*?)\s*#*$/.exec(line);
    const fence = /^\s*(```|~~~)/.exec(line)?.[1];
    if (line.trim() === "") at += 1;
    else if (fence) {
      at += 1;
      blocks.push(element("pre", take((each) => !each.trim().startsWith(fence)).join("\n")));
      at += 1;
    } else if (heading) {
      at += 1;
      blocks.push(element("title", ...inlineOf(heading[1] ?? "")));
    } else if (/^\s*([-*_])(\s*\1){2,}\s*$/.test(line)) {
      at += 1;
      blocks.push(element("rule"));
    } else if (isTable(lines, at)) {
      const rows = take((each) => each.includes("|")).filter((_, row) => row !== 1);
      blocks.push(element("table", ...rows.map(rowOf)));
    } else if (bullet.test(line)) {
      const isNumbered = bullet.exec(line)?.[1] !== undefined;
      const taken = take(
        (each) => bullet.test(each) && (bullet.exec(each)?.[1] !== undefined) === isNumbered,
      );
      blocks.push(
        element(isNumbered ? "ol" : "ul", ...taken.map((each) => itemOf(bullet.exec(each)?.[2] ?? ""))),
      );
    } else if (line.startsWith(">")) {
      const quoted = take((each) => each.startsWith(">")).map((each) => each.replace(/^>\s?/, ""));
      blocks.push(element("quote", ...markdown(quoted.join("\n"))));
    } else {
      const from = at;
      blocks.push(
        element("p", ...inlineOf(take((_, place) => place === from || !starts(lines, place)).join("\n"))),
      );
    }
  }
  return blocks;
}

const itemOf = (text: string) => element("li", ...inlineOf(text));
const rowOf = (line: string) =>
  element("tr", ...cells(line).map((cell) => element("td", ...inlineOf(cell.trim()))));

/** The supported HTML elements; any other is replaced by its children. */
const known: Record<string, Tag> = {
  h1: "title",
  h2: "title",
  h3: "title",
  h4: "title",
  h5: "title",
  h6: "title",
  p: "p",
  div: "p",
  ul: "ul",
  ol: "ol",
  li: "li",
  pre: "pre",
  blockquote: "quote",
  table: "table",
  tr: "tr",
  td: "td",
  th: "td",
  b: "strong",
  strong: "strong",
  i: "em",
  em: "em",
  code: "code",
  a: "a",
  br: "br",
  hr: "rule",
};
const entities: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", nbsp: "\u00a0" };

function decoded(text: string): string {
  return text.replace(/&(#\d{1,7}|#x[\da-f]{1,6}|[a-z]+);/gi, (whole, name: string) => {
    const code = name.startsWith("#x") ? Number.parseInt(name.slice(2), 16) : Number(name.slice(1));
    if (name.startsWith("#")) return code > 0 && code <= 0x10ffff ? String.fromCodePoint(code) : "";
    return entities[name.toLowerCase()] ?? whole;
  });
}

export function html(text: string): Markup[] {
  const plain = text.replace(/<!--[\s\S]*?-->|<(script|style|iframe|svg)\b[\s\S]*?(<\/\1\s*>|$)/gi, "");
  const root: Markup[] = [];
  const open: { name: string; into: Markup[] }[] = [{ name: "", into: root }];
  // Between the parts of lists and tables there is no text.
  const isBetween = () => /^(|ul|ol|table|tr)$/.test(open.at(-1)?.name ?? "");
  const add = (markup: Markup) => open.at(-1)?.into.push(markup);
  for (const [, end, name = "", attributes = "", label] of plain.matchAll(
    /<(\/?)([a-z][\da-z]*)([^<>]*)>|([^<]+|<)/gi,
  )) {
    const tag = Object.hasOwn(known, name.toLowerCase()) ? known[name.toLowerCase()] : undefined;
    if (label !== undefined) {
      if (label.trim() !== "" || !isBetween()) add(decoded(label));
    } else if (tag === "br" || tag === "rule") add(element(tag));
    else if (tag && end) {
      const place = open.findLastIndex((each) => each.name === name.toLowerCase());
      if (place > 0) open.length = place;
    } else if (tag) {
      const inner: Markup[] = [];
      const to = /\bhref\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+))/i.exec(attributes)?.slice(1).find(Boolean);
      const href = tag === "a" ? safeLink(decoded(to ?? "")) : undefined;
      add(tag === "a" ? (href ? { tag, href, inner } : { tag: "strong", inner }) : { tag, inner });
      open.push({ name: name.toLowerCase(), into: inner });
    }
  }
  return root;
}

const withinLines: readonly Tag[] = ["strong", "em", "code", "a"];

const plain = (markup: readonly Markup[]): string =>
  markup
    .map((each) => {
      if (typeof each === "string") return each;
      return withinLines.includes(each.tag) ? plain(each.inner) : `${plain(each.inner)} `;
    })
    .join("");

/** A Markdown text as one plain line. */
export const wordsOf = (text: string): string => plain(markdown(text)).replace(/\s+/g, " ").trim();

/** The manual's pages as sections: for the table of contents, the search and the links. */
import { lexer, type Token, type TokensList } from "marked";
import { type Topic, topics } from "./topics";

export interface Section {
  /** Empty for the text before the first heading below the title. */
  title: string;
  /** What a link to it ends with. */
  anchor: string;
  /** Without markup. */
  text: string;
}

export interface ManualPage {
  topic: Topic;
  title: string;
  /** What it is for, in a sentence or two. */
  lead: string;
  /** Everything below the title. */
  body: Token[];
  sections: Section[];
}

/** Files by their path → pages, in their order. */
export function readManual(files: Record<string, string>): ManualPage[] {
  const byName = new Map(Object.entries(files).map(([path, text]) => [path.split("/").at(-1), text]));
  return topics.flatMap((topic) => {
    const text = byName.get(`${topic}.md`);
    return text === undefined ? [] : [readPage(topic, lexer(text))];
  });
}

function readPage(topic: Topic, [title, ...rest]: TokensList | Token[]): ManualPage {
  const body = rest.filter((token) => token.type !== "space");
  const sections: Section[] = [{ title: "", anchor: "", text: "" }];
  for (const token of body) {
    const text = plain(token);
    if (token.type === "heading") sections.push({ title: text, anchor: anchorOf(text), text: "" });
    else if (sections.at(-1)) sections[sections.length - 1] = joined(sections.at(-1) as Section, text);
  }
  return { topic, title: title ? plain(title) : topic, lead: body[0] ? plain(body[0]) : "", body, sections };
}

const joined = (section: Section, text: string): Section => ({
  ...section,
  text: `${section.text} ${text}`.trim(),
});

/** What a token says, without markup. */
export function plain(token: Token): string {
  if (token.type === "table") {
    const rows: { tokens: Token[] }[][] = [token.header, ...token.rows];
    return rows.map((row) => row.map((cell) => cell.tokens.map(plain).join("")).join(" ")).join(" ");
  }
  const inner: Token[] | undefined =
    token.type === "list" ? token.items : (token as { tokens?: Token[] }).tokens;
  const text = inner
    ? inner.map(plain).join(token.type === "list" ? " " : "")
    : "text" in token
      ? token.text
      : "";
  return text.replace(/\s+/g, " ");
}

/** The anchor of a heading, as code hosts make it. */
export function anchorOf(title: string): string {
  return title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replace(/\s/g, "-");
}

/** As it was typed; what is no valid escape stays as it is. */
export function decoded(hash: string): string {
  try {
    return decodeURIComponent(hash);
  } catch {
    return hash;
  }
}

export type LinkTarget = { topic?: Topic; anchor?: string } | { url: string };

/** A page link's target in the portal; `undefined` for files that exist only in the source tree. */
export function targetOf(href: string): LinkTarget | undefined {
  if (/^https?:\/\//.test(href)) return { url: href };
  const [file = "", hash] = href.split("#");
  const anchor = hash === undefined ? {} : { anchor: decoded(hash) };
  if (file === "") return anchor;
  const topic = topics.find((name) => file === `${name}.md`);
  return topic === undefined ? undefined : { topic, ...anchor };
}

export interface Found {
  page: ManualPage;
  section: Section;
  /** Before the first word that was found, the word, and after it. */
  excerpt: readonly [string, string, string];
}

const AROUND = 70;

/** Sections in which all words occur; those whose headings have one come first. */
export function search(pages: readonly ManualPage[], query: string): Found[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return [];
  const found = pages.flatMap((page) =>
    page.sections.flatMap((section) => {
      const head = `${page.title} ${section.title}`.toLowerCase();
      const all = `${head} ${section.text.toLowerCase()}`;
      if (!words.every((word) => all.includes(word))) return [];
      const inHead = words.filter((word) => head.includes(word)).length;
      return [{ page, section, excerpt: excerptOf(section.text, words), inHead }];
    }),
  );
  return found.sort((a, b) => b.inHead - a.inHead);
}

function excerptOf(text: string, words: readonly string[]): Found["excerpt"] {
  const lower = text.toLowerCase();
  const word = words.find((each) => lower.includes(each)) ?? "";
  const at = word === "" ? 0 : lower.indexOf(word);
  const [from, end] = [Math.max(0, at - AROUND), at + word.length];
  const before = `${from > 0 ? "…" : ""}${text.slice(from, at)}`;
  const after = `${text.slice(end, end + 2 * AROUND)}${end + 2 * AROUND < text.length ? "…" : ""}`;
  return [before, text.slice(at, end), after];
}

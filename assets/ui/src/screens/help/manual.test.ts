import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { anchorOf, type ManualPage, plain, readManual, search, targetOf } from "./manual";
import { files as en } from "./pages.en";
import { files as zh } from "./pages.zh";
import { topics } from "./topics";

const languages: [string, string, Record<string, string>][] = [
  ["en", "assets/manual", en],
  ["zh", "assets/manual/zh", zh],
];
const root = join(process.cwd(), "../..");
const [english, chinese] = [readManual(en), readManual(zh)];

/** Every `](…)` outside of blocks and code. */
function links(text: string): string[] {
  const prose = text.replace(/^```[\s\S]*?^```/gm, "").replace(/`[^`]*`/g, "");
  return [...prose.matchAll(/\]\(([^)]+)\)/g)].map(([, href]) => href as string);
}

describe("the manual", () => {
  it("has every topic in both languages, with the same sections", () => {
    expect(english.map((page) => page.topic)).toEqual(topics);
    const counts = (pages: ManualPage[]) => pages.map((page) => `${page.topic} ${page.sections.length}`);
    expect(counts(chinese)).toEqual(counts(english));
  });

  it.each(languages)("has links that lead somewhere in %s", (_, folder, files) => {
    const pages = readManual(files);
    for (const [path, text] of Object.entries(files)) {
      const from = pages.find((page) => path.endsWith(`/${page.topic}.md`));
      for (const href of links(text)) {
        const target = targetOf(href);
        if (target === undefined) {
          expect(existsSync(join(root, folder, href)), `${path}: ${href}`).toBe(true);
        } else if (!("url" in target)) {
          const page = target.topic ? pages.find(({ topic }) => topic === target.topic) : from;
          const anchors = ["", ...(page?.sections.map(({ anchor }) => anchor) ?? [])];
          expect(anchors, `${path}: ${href}`).toContain(target.anchor ?? "");
        }
      }
    }
  });

  it("is listed whole in the README, which groups it by reader", async () => {
    const { readFile } = await import("node:fs/promises");
    const readme = await readFile(join(root, "README.md"), "utf8");
    const listed = links(readme).filter((href) => /^assets\/manual\/[\w-]+\.md$/.test(href));
    expect(new Set(listed)).toEqual(new Set(topics.map((topic) => `assets/manual/${topic}.md`)));
    for (const href of links(readme).filter((each) => !each.startsWith("http"))) {
      expect(existsSync(join(root, href.split("#")[0] ?? "")), href).toBe(true);
    }
  });

  it("is searched by all words, headings first", () => {
    const found = search(english, "add machine");
    expect(found[0]?.section.title).toBe("Add a machine");
    expect(search(chinese, "企业微信").map(({ page }) => page.topic)).toContain("channels");
    expect(search(english, "add xylophone")).toEqual([]);
    expect(search(english, "  ")).toEqual([]);
  });

  it("shows where a word was found", () => {
    const [first] = search(english, "OpenID callback");
    expect(first?.excerpt[1].toLowerCase()).toMatch(/openid|callback/);
  });
});

describe("a link", () => {
  it("leads to a page, a heading, outside or nowhere", () => {
    expect(targetOf("cluster.md#ports")).toEqual({ topic: "cluster", anchor: "ports" });
    expect(targetOf("#%E7%AB%AF%E5%8F%A3")).toEqual({ anchor: "端口" });
    expect(targetOf("https://x.example/")).toEqual({ url: "https://x.example/" });
    expect(targetOf("../../conf/watchkeep.toml")).toBeUndefined();
    expect(targetOf("javascript:alert(1)")).toBeUndefined();
  });

  it("has the anchor that code hosts give a heading", () => {
    expect(anchorOf("Prometheus, Alertmanager and exporters")).toBe("prometheus-alertmanager-and-exporters");
    expect(anchorOf("通过 OpenID 或 LDAP 登录")).toBe("通过-openid-或-ldap-登录");
  });
});

it("says a table and a list without markup", () => {
  const [page] = readManual({
    "install.md": "# T\n\n| a | `b` |\n| --- | --- |\n| c | d |\n\n- one *two*\n- three\n",
  });
  expect(page?.body.map(plain)).toEqual(["a b c d", "one two three"]);
});

/** Renders a page's Markdown as elements. HTML in it stays text. */
import { Anchor } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import type { Token, Tokens } from "marked";
import { Fragment, type ReactNode } from "react";
import { CopyButton } from "../../parts/Copy";
import style from "./Help.module.css";
import { anchorOf, plain, targetOf } from "./manual";

const screenshots = import.meta.glob<string>("../../../../screenshots/*.webp", {
  eager: true,
  query: "?url",
  import: "default",
});

export function Markdown({ tokens }: { tokens: readonly Token[] | undefined }) {
  // biome-ignore lint/suspicious/noArrayIndexKey: the parts of one text never move
  return (tokens ?? []).map((token, at) => <Fragment key={at}>{drawn(token)}</Fragment>);
}

function drawn(token: Token): ReactNode {
  switch (token.type) {
    case "heading": {
      const Heading = token.depth <= 2 ? "h2" : "h3";
      return (
        <Heading id={anchorOf(plain(token))}>
          <Markdown tokens={token.tokens} />
        </Heading>
      );
    }
    case "paragraph":
      return (
        <p>
          <Markdown tokens={token.tokens} />
        </p>
      );
    case "strong":
      return (
        <strong>
          <Markdown tokens={token.tokens} />
        </strong>
      );
    case "em":
      return (
        <em>
          <Markdown tokens={token.tokens} />
        </em>
      );
    case "codespan":
      return <code>{token.text}</code>;
    case "code":
      return (
        <div className={style.code}>
          <pre>{token.text}</pre>
          <CopyButton value={token.text} />
        </div>
      );
    case "link":
      return <PageLink href={token.href} text={<Markdown tokens={token.tokens} />} />;
    case "image": {
      // Only our own screenshots: a pack's page must not make the browser load anything.
      const src = screenshots[token.href.replace(/^(\.\.\/)+/, "../../../../")];
      // With its size known, the headings below do not move when it has loaded.
      return src ? <img src={src} alt={token.text} width={1280} height={800} /> : token.raw;
    }
    case "list":
      return <ItemList list={token as Tokens.List} />;
    case "table":
      return <Rows table={token as Tokens.Table} />;
    case "text":
      return "tokens" in token && token.tokens ? <Markdown tokens={token.tokens} /> : token.text;
    case "space":
      return null;
    default:
      return token.raw;
  }
}

function PageLink({ href, text }: { href: string; text: ReactNode }) {
  const target = targetOf(href);
  if (target === undefined) return text;
  if ("url" in target) {
    return (
      <Anchor inherit href={target.url} target="_blank" rel="noreferrer">
        {text}
      </Anchor>
    );
  }
  const { topic, anchor } = target;
  return (
    <Link
      to="/help"
      search={(now) => ({ ...now, page: topic ?? now.page, q: undefined })}
      {...(anchor === undefined ? {} : { hash: anchor })}
    >
      {text}
    </Link>
  );
}

function ItemList({ list }: { list: Tokens.List }) {
  const Kind = list.ordered ? "ol" : "ul";
  return (
    <Kind>
      {list.items.map((item) => (
        <li key={item.raw}>
          <Markdown tokens={item.tokens} />
        </li>
      ))}
    </Kind>
  );
}

function Rows({ table }: { table: Tokens.Table }) {
  return (
    <table>
      <thead>
        <tr>
          {table.header.map((cell) => (
            <th key={cell.text}>
              <Markdown tokens={cell.tokens} />
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {table.rows.map((row) => (
          <tr key={row[0]?.text}>
            {row.map((cell, at) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: columns never move
              <td key={at}>
                <Markdown tokens={cell.tokens} />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

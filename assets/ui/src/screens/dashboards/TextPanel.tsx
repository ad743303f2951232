/** A text panel. */
import { Fragment, type ReactNode, useMemo } from "react";
import { type Chosens, inText } from "../../parts/dashboard/interpolate";
import { type Fields, text } from "../../parts/dashboard/json";
import { html, type Markup, markdown, type Tag } from "../../parts/dashboard/markup";
import { Scrolled } from "./Scrolled";
import style from "./views.module.css";

/** Texts up to this length need no scrolling. */
const SHORT = 80;

export function TextPanel({ title, options, chosens }: { title: string; options: Fields; chosens: Chosens }) {
  const content = inText(text(options.content) ?? "", chosens);
  const { mode } = options;
  const markup = useMemo(() => {
    if (mode === "code" || mode === "text") return [{ tag: "pre" as const, inner: [content] }];
    return mode === "html" ? html(content) : markdown(content);
  }, [content, mode]);
  return (
    <Scrolled label={title} many={content.length > SHORT} className={style.text}>
      {drawn(markup)}
    </Scrolled>
  );
}

function drawn(markup: readonly Markup[], within?: Tag): ReactNode {
  return markup.map((each, at) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: a text is drawn as a whole
    <Fragment key={at}>
      {typeof each === "string" ? each : one(each.tag, each.href, drawn(each.inner, each.tag), within)}
    </Fragment>
  ));
}

/** Parts of lists and tables outside of these are plain lines. */
function one(tag: Tag, href: string | undefined, inner: ReactNode, within: Tag | undefined): ReactNode {
  switch (tag) {
    case "title":
      return <div className={style.title}>{inner}</div>;
    case "ul":
      return <ul>{inner}</ul>;
    case "ol":
      return <ol>{inner}</ol>;
    case "li":
      return within === "ul" || within === "ol" ? <li>{inner}</li> : <div>{inner}</div>;
    case "pre":
      return <pre>{inner}</pre>;
    case "quote":
      return <div className={style.quote}>{inner}</div>;
    case "rule":
      return <hr />;
    case "table":
      return (
        <table>
          <tbody>{inner}</tbody>
        </table>
      );
    case "tr":
      return within === "table" ? <tr>{inner}</tr> : <div>{inner}</div>;
    case "td":
      return within === "tr" ? <td>{inner}</td> : <span>{inner}</span>;
    case "strong":
      return <strong>{inner}</strong>;
    case "em":
      return <em>{inner}</em>;
    case "code":
      return <code>{inner}</code>;
    case "br":
      return <br />;
    case "a":
      return (
        <a href={href} target="_blank" rel="noreferrer">
          {inner}
        </a>
      );
    case "p":
      return <div className={style.paragraph}>{inner}</div>;
  }
}

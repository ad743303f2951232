/** A pack's manual page without its title. */
import { lexer } from "marked";
import style from "../help/Help.module.css";
import { Markdown } from "../help/Markdown";

export default function PackManual({ text }: { text: string }) {
  const [, ...body] = lexer(text);
  return (
    <article className={style.article}>
      <Markdown tokens={body} />
    </article>
  );
}

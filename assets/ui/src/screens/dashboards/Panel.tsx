/** A panel's frame. Its content is a separate chunk, loaded with the first dashboard. */
import { type CSSProperties, type ReactNode, useRef } from "react";
import { useTranslation } from "react-i18next";
import { type Chosens, inText } from "../../parts/dashboard/interpolate";
import { type Fields, text } from "../../parts/dashboard/json";
import type { Place } from "../../parts/dashboard/layout";
import style from "./Board.module.css";
import { useBoard } from "./board";
import { lazyPart, useLazyPart } from "./lazyParts";
import { PanelErrorBoundary } from "./PanelErrorBoundary";
import { useInViewport } from "./useInViewport";

const content = lazyPart(() => import("./Content"));

interface PanelProps {
  raw: Fields;
  place: Place;
  chosens: Chosens;
  /** The heading level of its title. */
  level: 2 | 3;
  /** The editing tools. */
  tools?: ReactNode;
  children?: ReactNode;
}

/** Panels up to this many columns wide share a row on a phone. */
const SMALL = 8;
/** Panels up to this many lines high have no room for the usual padding. */
const LOW = 3;

function placed({ x, y, w, h }: Place): CSSProperties {
  const lines = { "--column": `${x + 1} / span ${w}`, "--row": `${y + 1} / span ${h}`, "--lines": h };
  return lines as CSSProperties;
}

export function Panel({ raw, place, chosens, level, tools, children }: PanelProps) {
  const { t } = useTranslation();
  const { isWhole } = useBoard();
  const Content = useLazyPart(content)?.default;
  const frame = useRef<HTMLElement>(null);
  const isNear = useInViewport(frame) || isWhole;
  const title = inText(text(raw.title) ?? "", chosens);
  const Title = level === 2 ? "h2" : "h3";
  const head = title ? (
    <Title className={style.title} title={title}>
      {title}
    </Title>
  ) : null;
  return (
    <article
      ref={frame}
      className={style.panel}
      data-small={(place.w <= SMALL && place.h <= 5) || undefined}
      data-low={place.h <= LOW || undefined}
      data-bare={raw.transparent === true || undefined}
      style={placed(place)}
      aria-label={title || t("dashboards.untitled")}
    >
      <PanelErrorBoundary
        of={raw}
        around={(words) => (
          <>
            <div className={style.head}>
              {head}
              <span className={style.tools}>{tools}</span>
            </div>
            <div className={style.body}>{words}</div>
          </>
        )}
      >
        {Content ? (
          <Content {...{ raw, title, head, chosens, isNear, tools }} />
        ) : (
          <div className={style.head}>{head}</div>
        )}
      </PanelErrorBoundary>
      {children}
    </article>
  );
}

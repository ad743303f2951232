/** The cluster as it runs now: programs, the nodes they are on, and what goes between them. */
import { useElementSize } from "@mantine/hooks";
import { useTranslation } from "react-i18next";
import type { ShardLine, Status, TopologyFlow } from "../../api/types";
import { humanNumber } from "../../parts/number";
import { type Box, draw } from "./drawing";
import style from "./Topology.module.css";

const kinds = ["scrape", "alerts", "queries", "blocks"] as const;
const MOST = 900;

interface PictureProps {
  flows: TopologyFlow[];
  status: Status;
  shards: ShardLine[];
}

export function Picture({ flows, status, shards }: PictureProps) {
  const { t } = useTranslation();
  const { ref, width } = useElementSize();
  const name = useName();
  const drawing = draw(flows, status, shards, Math.min(MOST, Math.max(300, Math.floor(width))));
  const usedKinds = kinds.filter((what) => flows.some((flow) => flow.what === what));
  const words = drawing.lines.map(({ what, from, to }) =>
    t("topology.flow_text", { what: t(`topology.flow.${what}`), from: name(from), to: name(to) }),
  );
  return (
    <figure className={style.figure} ref={ref}>
      <svg
        width={drawing.width}
        height={drawing.height}
        viewBox={`0 0 ${drawing.width} ${drawing.height}`}
        role="img"
        aria-label={[t("topology.picture"), ...words].join(" ")}
      >
        {drawing.lines.map(({ what, from, to, points }) => (
          <polyline
            key={`${what} ${from.id} ${to.id}`}
            points={points.join(" ")}
            className={style.line}
            data-flow={what}
          />
        ))}
        {drawing.boxes.map((box) => (
          <Program key={box.id} box={box} name={name(box)} />
        ))}
      </svg>
      <figcaption className={style.legend}>
        {usedKinds.map((what) => (
          <span key={what}>
            <svg width={36} height={8} aria-hidden="true">
              <path d="M0 4H36" className={style.line} data-flow={what} />
            </svg>
            {t(`topology.flow.${what}`)}
          </span>
        ))}
      </figcaption>
    </figure>
  );
}

function useName() {
  const { t } = useTranslation();
  return ({ place, shard }: Box) =>
    shard === undefined
      ? t(`topology.place.${place}`)
      : t("topology.shard_of", { name: t(`topology.place.${place}`), shard });
}

function Program({ box, name }: { box: Box; name: string }) {
  const { t } = useTranslation();
  const { x, y, width, height, machines, load } = box;
  const lines = machines.map(({ node, ready }) => ({
    whole: node,
    text: `${ready ? "✓" : "✕"} ${node.length > 18 ? `${node.slice(0, 17)}…` : node}`,
    bad: !ready,
  }));
  if (load !== undefined) {
    const rate = t("topology.load", { rate: humanNumber(load) });
    lines.push({ whole: rate, text: rate, bad: false });
  }
  const bad = lines.some((line) => line.bad);
  return (
    <g transform={`translate(${x} ${y})`}>
      <rect width={width} height={height} rx={8} className={style.box} data-bad={bad} />
      <text x={12} y={20} className={style.name}>
        {name}
      </text>
      {lines.map(({ whole, text, bad }, at) => (
        <text key={whole} x={12} y={41 + at * 17} className={style.text} data-bad={bad}>
          <title>{whole}</title>
          {text}
        </text>
      ))}
    </g>
  );
}

import { labelText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { layOut, LINE_PX, type MapLayout, placeLabels, type Size } from "./map-layout.ts";
import { MessageDot } from "./message-dot.tsx";
import type { NetworkView } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useLayoutEffect, useMemo, useRef, useState } from "react";
import { placeText } from "../../src/network/geography/place-text.ts";

const BANDS = [
  [30e6, "under 30 ms"],
  [60e6, "30 to 60"],
  [80e6, "60 to 80"],
  [Infinity, "over 80"],
] as const;
const RESIDENTS_NAMED = 2;
/** A still map shows the messages of so long a time. */
const RECENT_NS = 10e9;

/** The places and links, with agents' messages on their way, above a line of text. */
export function LinkMap({ network, children }: { network: NetworkView; children: ReactNode }): ReactNode {
  const ref = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<Size>();
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setSize(contentRect));
    observer.observe(ref.current as HTMLDivElement);
    return () => observer.disconnect();
  }, []);
  return (
    <div className="chart mapped">
      <div ref={ref}>{size && <Drawing network={network} size={size} />}</div>
      {children}
    </div>
  );
}

export function MapLegend({ network }: { network: NetworkView }): ReactNode {
  return (
    <div className="legend row muted">
      Delay, one way
      {BANDS.map(([, label], band) => (
        <span key={label}>
          <i style={{ background: `var(--delay-${band + 1})` }} /> {label}
        </span>
      ))}
      <span>Dashed: loss</span>
      <span className="critical">Dotted: cut or clogged</span>
      {network.conversations.length > 0 && <span>Dots: agents’ messages, slowed down</span>}
    </div>
  );
}

function Drawing({ network, size }: { network: NetworkView; size: Size }): ReactNode {
  const { run, now, status, past, address } = useFlight();
  const { links, conversations } = network;
  // A run's topology never changes.
  const layout = useMemo(() => layOut(links, size), [run, size]);
  const isMoving = past === undefined ? status.phase === "running" : address.play !== undefined;
  const isStill = !isMoving || matchMedia("(prefers-reduced-motion: reduce)").matches;
  return (
    <>
      <svg className="map" role="img" aria-label="Map of places and links">
        <path className="land" d={layout.land} />
        {layout.pairs.map(({ indexes, path }) => {
          const directions = indexes.map((index) => links[index]);
          const isDown = directions.some(({ state }) => state !== "up");
          const band = BANDS.findIndex(([maxNs]) => directions.every(({ delayNs }) => delayNs < maxNs));
          return (
            <path
              key={indexes[0]}
              d={path}
              className={isDown ? "link down" : directions.some(({ lost }) => lost > 0) ? "link lossy" : "link"}
              stroke={isDown ? "var(--critical-text)" : `var(--delay-${band + 1})`}
            />
          );
        })}
        <Places network={network} layout={layout} size={size} />
      </svg>
      {conversations.map(({ route, count, lastNs }) => {
        const points = layout.trace(route);
        const isRecent = now.timeNs - lastNs <= RECENT_NS;
        if (points.length === 0 || (isStill && !isRecent)) return undefined;
        const key = `${route[0]} ${route.at(-1)}`;
        return (
          <MessageDot
            key={key}
            points={points}
            count={count}
            isRecent={isRecent}
            isResting={isStill}
            worldPx={layout.worldPx}
          />
        );
      })}
    </>
  );
}

function Places({ network, layout, size }: { network: NetworkView; layout: MapLayout; size: Size }): ReactNode {
  const cutOff = new Set(network.alerts.flatMap(({ alert, places }) => (alert === "cutOff" ? places : [])));
  const residents = Map.groupBy(network.residents, ({ place }) => place);
  const places = Array.from(layout.places, ([name, at]) => {
    const all = residents.get(name) ?? [];
    const down = all.flatMap((each) => (each.outage ? `${each.name} ${labelText(each.outage).toLowerCase()}` : []));
    const here = down.length > 0 ? down : all.map((resident) => resident.name);
    const more = here.length > RESIDENTS_NAMED ? ` +${here.length - RESIDENTS_NAMED}` : "";
    const isCutOff = cutOff.has(name);
    const note = isCutOff ? "Cut off" : here.slice(0, RESIDENTS_NAMED).join(", ") + more;
    return {
      name,
      at,
      isTroubled: isCutOff || down.length > 0,
      lines: note === "" ? [placeText(name)] : [placeText(name), note],
    };
  });
  const texts = places.map(({ lines }) => lines.join()).join();
  const labels = useMemo(() => placeLabels(places, layout, size), [texts, layout]);
  return places.map(({ name, at: [x, y], isTroubled, lines }, index) => (
    <g key={name} className={isTroubled ? "cut-off" : undefined} textAnchor={labels[index].anchor}>
      <circle cx={x} cy={y} r={4} />
      {lines.map((line, row) => (
        <text key={row} x={labels[index].x} y={labels[index].y + (row + 0.8) * LINE_PX}>
          {line}
        </text>
      ))}
    </g>
  ));
}

import { useFlight } from "../session/flight.ts";
import type { LinkView } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useMemo } from "react";
import { geoEquirectangular, geoPath } from "d3-geo";
import { feature } from "topojson-client";
import atlas from "world-atlas/land-110m.json" with { type: "json" };
import { CITIES } from "../../src/network/geography/cities.ts";

const WIDTH = 1_000;
const HEIGHT = 400;
const MARGIN = 50;
const BANDS = [
  [30e6, "under 30 ms"],
  [60e6, "30 to 60"],
  [80e6, "60 to 80"],
  [Infinity, "over 80"],
] as const;

type Point = [number, number];

export function LinkMap({ links }: { links: readonly LinkView[] }): ReactNode {
  const { run } = useFlight();
  // A run's topology never changes.
  const { land, places, pairs } = useMemo(() => layOut(links), [run]);
  return (
    <>
      <svg className="chart map" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label="Map of places and links">
        <path className="land" d={land} />
        {pairs.map(({ indexes, path }) => {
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
        {places.map(({ name, at: [x, y] }) => {
          const isCrowded = places.some(({ at }) => at[0] > x && at[0] - x < 80 && Math.abs(at[1] - y) < 16);
          return (
            <g key={name}>
              <circle cx={x} cy={y} r={4} />
              <text x={x + (isCrowded ? -7 : 7)} y={y - 6} textAnchor={isCrowded ? "end" : "start"}>
                {name}
              </text>
            </g>
          );
        })}
      </svg>
      <div className="legend row muted">
        Delay, one way
        {BANDS.map(([, label], band) => (
          <span key={label}>
            <i style={{ background: `var(--delay-${band + 1})` }} /> {label}
          </span>
        ))}
        <span>Dashed: loss</span>
        <span className="critical">Dotted: cut or clogged</span>
      </div>
    </>
  );
}

interface Layout {
  readonly land: string;
  readonly places: readonly { name: string; at: Point }[];
  /** Both directions between two places share a line. */
  readonly pairs: readonly { indexes: number[]; path: string }[];
}

/** Puts places on a world map if all are known cities, and otherwise on a small ring without land. */
function layOut(links: readonly LinkView[]): Layout {
  const names = [...new Set(links.flatMap(({ from, to }) => [from, to]))];
  const isGeographic = names.every((name) => CITIES.has(name));
  const locate = (name: string): Point => {
    const city = isGeographic ? CITIES.get(name) : undefined;
    const angle = (2 * Math.PI * names.indexOf(name)) / names.length;
    return city ? [city.longitude, city.latitude] : [2 * Math.cos(angle), Math.sin(angle)];
  };
  const groups = [...Map.groupBy(links.keys(), (index) => [links[index].from, links[index].to].sort().join()).values()];
  const lines = groups.map(([index]) => [locate(links[index].from), locate(links[index].to)]);
  const projection = geoEquirectangular().fitExtent(
    [
      [2 * MARGIN, MARGIN],
      [WIDTH - 2 * MARGIN, HEIGHT - MARGIN],
    ],
    { type: "MultiLineString", coordinates: lines },
  );
  const draw = geoPath(projection);
  return {
    land: isGeographic ? (draw(feature(atlas as unknown as Parameters<typeof feature>[0], "land")) ?? "") : "",
    places: names.map((name) => ({ name, at: projection(locate(name)) ?? [0, 0] })),
    pairs: groups.map((indexes, pair) => ({
      indexes,
      path: draw({ type: "LineString", coordinates: lines[pair] }) ?? "",
    })),
  };
}

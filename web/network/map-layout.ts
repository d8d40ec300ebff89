import type { LinkView } from "../../src/runs/dashboard/state.ts";
import { geoEquirectangular, geoInterpolate, geoPath } from "d3-geo";
import { feature } from "topojson-client";
import atlas from "world-atlas/land-110m.json" with { type: "json" };
import { CITIES } from "../../src/network/geography/cities.ts";

/** Room for the labels of the outermost places. */
const MARGIN_X = 44;
const MARGIN_Y = 22;
const POINTS_PER_LINK = 24;

export type Point = [x: number, y: number];

export interface Size {
  readonly width: number;
  readonly height: number;
}

export interface MapLayout {
  readonly land: string;
  /** The width of the whole world, which may differ from the map's. */
  readonly worldPx: number;
  readonly places: ReadonlyMap<string, Point>;
  /** Both directions between two places share a line. */
  readonly pairs: readonly { indexes: number[]; path: string; points: readonly Point[] }[];
  /** Points along the lines between these places; none if one of them is not on the map. */
  readonly trace: (route: readonly string[]) => Point[];
}

/** Puts places on a world map if all are known cities, and otherwise on a small ring without land. */
export function layOut(links: readonly LinkView[], { width, height }: Size): MapLayout {
  const names = [...new Set(links.flatMap(({ from, to }) => [from, to]))];
  const isGeographic = names.every((name) => CITIES.has(name));
  const locate = (name: string): Point => {
    const city = isGeographic ? CITIES.get(name) : undefined;
    const angle = (2 * Math.PI * names.indexOf(name)) / names.length;
    return city ? [city.longitude, city.latitude] : [2 * Math.cos(angle), Math.sin(angle)];
  };
  const groups = [...Map.groupBy(links.keys(), (index) => [links[index].from, links[index].to].sort().join()).values()];
  const lines = groups.map(([index]) => [locate(links[index].from), locate(links[index].to)]);
  const marginX = Math.max(MARGIN_X, width / 12);
  const marginY = Math.max(MARGIN_Y, height / 12);
  const projection = geoEquirectangular().fitExtent(
    [
      [marginX, marginY],
      [width - marginX, height - marginY],
    ],
    { type: "MultiLineString", coordinates: lines },
  );
  const draw = geoPath(projection);
  const project = (point: Point): Point => projection(point) ?? [0, 0];
  const places = new Map(names.map((name) => [name, project(locate(name))]));
  const traced = new Map<string, Point[]>();
  const along = (from: string, to: string): Point[] => {
    const key = `${from} ${to}`;
    const known = traced.get(key);
    if (known !== undefined) return known;
    const between = geoInterpolate(locate(from), locate(to));
    const points = Array.from({ length: POINTS_PER_LINK + 1 }, (_, step) => project(between(step / POINTS_PER_LINK)));
    traced.set(key, points);
    return points;
  };
  return {
    land: isGeographic ? (draw(feature(atlas as unknown as Parameters<typeof feature>[0], "land")) ?? "") : "",
    worldPx: 2 * Math.PI * projection.scale(),
    places,
    pairs: groups.map((indexes, pair) => ({
      indexes,
      path: draw({ type: "LineString", coordinates: lines[pair] }) ?? "",
      points: along(links[indexes[0]].from, links[indexes[0]].to),
    })),
    trace: (route) =>
      route.every((name) => places.has(name)) ? route.slice(1).flatMap((to, hop) => along(route[hop], to)) : [],
  };
}

export interface Label {
  readonly x: number;
  readonly y: number;
  readonly anchor: "start" | "middle" | "end";
}

type Box = readonly [left: number, top: number, right: number, bottom: number];

const CHARACTER_PX = 6.4;
export const LINE_PX = 13;
const GAP_PX = 8;
const LINKS_AVOIDED_MAX = 20;
/** Text over a link can still be read, and text over text cannot. */
const LINK_WEIGHT = 0.2;

/** Gives each place's lines of text the side on which they cover least of the others and of the links, and stay on the map. */
export function placeLabels(
  labelled: readonly { readonly at: Point; readonly lines: readonly string[] }[],
  { pairs }: MapLayout,
  size: Size,
): Label[] {
  const taken = labelled.map(({ at: [x, y] }): Box => [x - 5, y - 5, x + 5, y + 5]);
  // Among many links no side is free of them.
  const onLinks = pairs.length > LINKS_AVOIDED_MAX ? [] : pairs.flatMap(({ points }) => points);
  const links = onLinks.map(([x, y]): Box => [x - 2, y - 2, x + 2, y + 2]);
  const map: Box = [0, 0, size.width, size.height];
  return labelled.map(({ at: [x, y], lines }) => {
    const width = CHARACTER_PX * Math.max(...lines.map((line) => line.length));
    const height = LINE_PX * lines.length;
    const sides = (
      [
        ["start", x + GAP_PX, y - height / 2],
        ["end", x - GAP_PX, y - height / 2],
        ["middle", x, y + GAP_PX],
        ["middle", x, y - GAP_PX - height],
        ["end", x - GAP_PX / 2, y - GAP_PX / 2 - height],
        ["end", x - GAP_PX / 2, y + GAP_PX / 2],
        ["start", x + GAP_PX / 2, y - GAP_PX / 2 - height],
        ["start", x + GAP_PX / 2, y + GAP_PX / 2],
      ] as const
    ).map(([anchor, anchorX, top]) => {
      const left = anchorX - { start: 0, middle: width / 2, end: width }[anchor];
      const box: Box = [left, top, left + width, top + height];
      const outside = width * height - overlap(box, map);
      const covered = (others: readonly Box[]): number => others.reduce((sum, other) => sum + overlap(box, other), 0);
      const hidden = outside + covered(taken) + LINK_WEIGHT * covered(links);
      return { label: { x: anchorX, y: top, anchor }, box, hidden: Math.round(hidden) };
    });
    const best = sides.reduce((a, b) => (b.hidden < a.hidden ? b : a));
    taken.push(best.box);
    return best.label;
  });
}

function overlap(a: Box, b: Box): number {
  const width = Math.min(a[2], b[2]) - Math.max(a[0], b[0]);
  const height = Math.min(a[3], b[3]) - Math.max(a[1], b[1]);
  return Math.max(0, width) * Math.max(0, height);
}

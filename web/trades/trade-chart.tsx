import { plainText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { Swatch } from "../parts/figures.tsx";
import { ChartSeries, type Drawing, type DrawnFill, LEVEL_COLOURS, type Levels } from "./chart-series.ts";
import { colouredLinesOf, panesOf } from "./lines.ts";
import type { ChartLine } from "./chart-lines.ts";
import { type ReactNode, useEffectEvent, useLayoutEffect, useMemo, useRef, useState } from "react";
import type { IRange, MouseEventParams } from "lightweight-charts";

/** Further indicators are switched on in the legend. */
const PANES_SHOWN = 3;

interface Subject {
  readonly label: string;
  readonly drawing: Drawing;
  readonly timeText: (timeMs: number) => string;
  /** The prices that hold now. With them the legend has values: those at the last close, or under the pointer. */
  readonly levels?: Levels;
  readonly onFill?: (fill: DrawnFill) => void;
}

/** A strategy's candles with its indicators, plots, fills and exits. The legend switches lines on and off. */
export function Candles({ label, drawing, timeText, levels, onFill }: Subject): ReactNode {
  const { candles, trade } = drawing;
  const { theme } = useFlight();
  const ref = useRef<HTMLDivElement>(null);
  const series = useRef<ChartSeries>(undefined);
  const range = useRef<IRange<number>>(null);
  const [chosen, setChosen] = useState<ReadonlyMap<string, boolean>>(new Map());
  const [pointedAt, setPointedAt] = useState<number>();
  const lines = useMemo(() => colouredLinesOf(candles), [candles]);
  const isShown = ({ name, group, isPrice }: ChartLine): boolean =>
    chosen.get(name) ?? (isPrice || panesOf(lines).indexOf(group) < PANES_SHOWN);
  const shown = lines.filter(isShown);
  const setup = JSON.stringify([shown, theme]);
  const onClick = useEffectEvent(({ point }: MouseEventParams) => {
    const fill = point && series.current?.fillAt(point);
    if (fill !== undefined) onFill?.(fill);
  });
  useLayoutEffect(() => {
    const made = new ChartSeries(ref.current as HTMLElement, drawing, shown, timeText);
    const scale = made.api.timeScale();
    const sight = range.current ?? drawing.firstSight;
    series.current = made;
    made.show(drawing);
    if (sight !== undefined) scale.setVisibleLogicalRange(sight);
    made.api.subscribeClick((click) => onClick(click));
    if (levels !== undefined) made.api.subscribeCrosshairMove(({ logical }) => setPointedAt(logical));
    return () => {
      // A chart of the present comes back with its latest candles.
      if (trade !== undefined) range.current = scale.getVisibleLogicalRange();
      made.api.remove();
    };
  }, [setup]);
  useLayoutEffect(() => series.current?.show(drawing), [drawing]);
  useLayoutEffect(() => levels && series.current?.showLevels(levels), [setup, JSON.stringify(levels)]);

  const read = candles[pointedAt ?? -1] ?? candles[candles.length - 1];
  return (
    <div className="legended">
      <div className="row" role="group" aria-label="Legend">
        {levels && (
          <span className="muted">
            {read.isWarmUp === true ? "Warm-up bar" : "Bar"} of {timeText(read.timeMs)}, close{" "}
            <b>{plainText(read.close)}</b>
          </span>
        )}
        {lines.map((line) => (
          <button
            key={line.name}
            aria-pressed={isShown(line)}
            onClick={() => setChosen(new Map(chosen).set(line.name, !isShown(line)))}
          >
            <Swatch colour={line.colour}>
              {line.name} {levels && <b>{plainText(read.lines[line.name])}</b>}
            </Swatch>
          </button>
        ))}
        {(["Stop", "Take-profit"] as const).map(
          (name) =>
            levels?.[name] !== undefined && (
              <Swatch key={name} colour={LEVEL_COLOURS[name]}>
                {name} <b>{plainText(levels[name])}</b>
              </Swatch>
            ),
        )}
        {!levels && <Swatch colour="market-soft">Volume</Swatch>}
      </div>
      <div>
        <div className="chart" role="img" aria-label={label}>
          <div ref={ref} />
        </div>
      </div>
    </div>
  );
}

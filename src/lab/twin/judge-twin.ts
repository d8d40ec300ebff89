import { NS_PER_SECOND } from "../../core/units.ts";
import { plural } from "../../core/figure-text.ts";
import type { DrivingRecording } from "../../world/driven-books.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { loadSubject, worldOf } from "../realism/simulated-day.ts";
import type { Blocks, Halves } from "./blocks.ts";
import { allBlocks } from "./blocks.ts";
import type { EventTape } from "./event-tape.ts";
import type { Figures } from "./figures.ts";
import { CORRELATION_TOLERANCE, HORIZONS_S, MARKOUT_TOLERANCE, figuresOf, markoutSeconds } from "./figures.ts";
import { worldWithRule } from "./panel/fly-rule.ts";
import { touchMaker } from "./panel/rules.ts";
import { runPanel, scaleOf } from "./panel/run-panel.ts";
import type { Markets, Samples } from "./scores.ts";
import { mapMarkets, samplesOf, scoresOf } from "./scores.ts";
import { tapeWorld } from "./tape-markets.ts";
import { tapeTwin } from "./twin-scenario.ts";
import type { Figure, Judgement, TwinOptions } from "./twin.ts";

/** The twin flies up to so many days, until it has about so many events. */
const DAYS_MAX = 4;
const EVENTS_ENOUGH = 400_000;

export interface Fit {
  readonly scenario: Scenario;
  readonly recording: DrivingRecording;
  readonly tape: EventTape;
  readonly halves: Halves;
}

interface Measured {
  readonly figures: Figures;
  readonly samples: Samples;
}

/** Measures the twin, the fitted half and the default market against the half that the fit has not seen. */
export async function judgeTwin(fit: Fit, { onProgress }: TwinOptions = {}): Promise<Judgement> {
  const { scenario, recording, tape, halves } = fit;
  const { fitted, judged, dayNs } = halves;
  const { lengthNs } = judged;
  onProgress?.(0, "scoring the twin");
  const [real, otherHalf] = [measure(tape, judged), measure(tape, fitted)];
  const days = Math.min(DAYS_MAX, Math.ceil((EVENTS_ENOUGH * NS_PER_SECOND) / (real.figures.eventsPerSecond * dayNs)));
  const duration = days * dayNs;
  const isJudged = (number: number): boolean =>
    !halves.hasPattern || judged.numbers.has(number % Math.round(dayNs / lengthNs));
  const numbers = new Set([...allBlocks(lengthNs, duration).numbers].filter(isJudged));
  const twin = measure(await tapeTwin({ ...scenario, duration }, tape), { lengthNs, numbers });
  onProgress?.(0.1, "scoring the twin with a maker in it");
  const scale = scaleOf(scenario, recording);
  const { world, owner } = worldWithRule(touchMaker(scale), { scenario: { ...scenario, duration } });
  const withMaker = measure(await tapeWorld(world, tape, owner), { lengthNs, numbers });
  onProgress?.(0.2, "scoring the default market");
  const markets = { real, otherHalf, twin, default: await measureDefault(fit, otherHalf.figures) };
  const samples = mapMarkets(markets, (market) => market.samples);
  const { scores, leftOut } = scoresOf(samples, tape);
  const makerScores = scoresOf({ ...samples, twin: withMaker.samples }, tape).scores;
  const spans = [...judged.numbers].map((number) => ({ fromNs: number * lengthNs, toNs: (number + 1) * lengthNs }));
  return {
    method: [
      `The recording is cut into blocks of ${(lengthNs / NS_PER_SECOND).toFixed(0)} s. The twin is fitted to ${fitted.numbers.size} of them and judged on the ${judged.numbers.size} in between.`,
      `It flew ${days} of its days for the scores${halves.hasPattern ? ", and is measured at the judged times of day" : ""}.`,
      `"With maker" is the twin on the same days while an agent quotes ${plural(scale.orderLots, "lot")} at the best bid and ask each second. The agent's own orders and trades are not counted.`,
      "The default market is scenarios/default.yaml, which is not fitted to this recording. Its distances in ticks are scaled to the recording's price, and its sizes to the recording's volume.",
    ],
    figures: figureRows(
      mapMarkets(markets, ({ figures }) => figures),
      withMaker.figures,
      judged,
    ),
    scores: scores.map((score, at) => ({
      ...score,
      distances: { ...score.distances, withMaker: makerScores[at].distances.twin },
    })),
    leftOut,
    panel: await runPanel({
      scenario,
      recording,
      judged: spans.filter(({ toNs }) => toNs <= dayNs),
      onProgress: (share) => onProgress?.(0.25 + 0.75 * share, "flying the panel"),
    }),
  };
}

function measure(tape: EventTape, blocks: Blocks): Measured {
  return { figures: figuresOf(tape, blocks), samples: samplesOf(tape, blocks) };
}

async function measureDefault({ tape: like, halves }: Fit, wanted: Figures): Promise<Measured> {
  const subject = await loadSubject(1);
  const duration = Math.min(subject.scenario.duration, 20 * halves.dayNs);
  const tape = await tapeWorld(worldOf({ ...subject, scenario: { ...subject.scenario, duration } }), like);
  const found = figuresOf(tape, allBlocks(halves.judged.lengthNs, duration));
  const scale = { ticks: wanted.midTicks / found.midTicks, lots: wanted.lotsPerSecond / found.lotsPerSecond };
  const figures = {
    ...found,
    spreadTicks: Math.max(1, found.spreadTicks * scale.ticks),
    depthLots: found.depthLots * scale.lots,
    lotsPerSecond: wanted.lotsPerSecond,
    markoutTicks: found.markoutTicks * scale.ticks,
    moveTicks: found.moveTicks.map((ticks) => ticks * scale.ticks),
  };
  return { figures, samples: samplesOf(tape, allBlocks(duration, duration), scale) };
}

function figureRows(markets: Markets<Figures>, withMaker: Figures, judged: Blocks): Figure[] {
  const known = (value: number): number | null => (Number.isFinite(value) ? value : null);
  const row = (name: string, label: string, unit: string, read: (figures: Figures) => number): Figure => ({
    name,
    label,
    unit,
    ...mapMarkets(markets, (figures) => known(read(figures))),
    withMaker: known(read(withMaker)),
  });
  return [
    row("spread", "mean spread", "ticks", (each) => each.spreadTicks),
    row("depth", "depth at the best price", "lots", (each) => each.depthLots),
    row("trades", "trades", "a minute", (each) => 60 * each.tradesPerSecond),
    row("volume", "volume", "lots a minute", (each) => 60 * each.lotsPerSecond),
    row("events", "events", "a minute", (each) => 60 * each.eventsPerSecond),
    ...HORIZONS_S.slice(0, markets.real.moveTicks.length).map((seconds, place) =>
      row(`volatility${seconds}s`, `volatility over ${seconds} s`, "ticks", (each) => each.moveTicks[place]),
    ),
    {
      ...row(
        "markout",
        `resting orders' markout after ${markoutSeconds(judged)} s`,
        "ticks",
        (each) => each.markoutTicks,
      ),
      tolerance: MARKOUT_TOLERANCE * markets.real.spreadTicks,
    },
    {
      ...row("sides", "correlation of takers' sides", "", (each) => each.sideCorrelation),
      tolerance: CORRELATION_TOLERANCE,
    },
  ];
}

/** A measure that a circuit breaker may watch at a scope. */
export interface BreakerMeasure {
  readonly name: BreakerMeasureName;
  /** Money is of the asset in which the desk reports; distances are in millionths. */
  readonly unit: "money" | "count" | "millionths";
  /** Whether it is counted within a window of time, or is as it is now. */
  readonly isWindowed: boolean;
  readonly meaning: string;
}

const table = {
  loss: ["money", "windowed", "The loss within the window."],
  drawdown: ["money", "momentary", "The drawdown from peak equity; after a release, the loss since then."],
  orders: ["count", "windowed", "Orders that the risk stage let through: a runaway strategy."],
  denials: ["count", "windowed", "Intents that the risk stage denied."],
  rejects: ["count", "windowed", "Orders that a venue rejected."],
  unknownOrders: ["count", "windowed", "Orders whose status a venue did not report."],
  strayFills: ["count", "windowed", "Fills that fit no order of the desk."],
  offMarket: ["millionths", "momentary", "How far a fill's price was from the mid when it came, on the losing side."],
} as const satisfies Readonly<
  Record<string, readonly [BreakerMeasure["unit"], "windowed" | "momentary", meaning: string]>
>;

export type BreakerMeasureName = keyof typeof table;

/** All measures, from which their table in the docs is made. */
export const BREAKER_MEASURES: readonly BreakerMeasure[] = Object.entries(table).map(
  ([name, [unit, kind, meaning]]) => ({
    name: name as BreakerMeasureName,
    unit,
    isWindowed: kind === "windowed",
    meaning,
  }),
);

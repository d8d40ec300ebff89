/** The kinds of run. Folders store these names, so none may change. */
export type KindName =
  | "backtest"
  | "walk-forward"
  | "sweep"
  | "candle-stress"
  | "research"
  | "desk-results"
  | "desk"
  | "paper"
  | "simulation"
  | "contest"
  | "twin-stress"
  | "study"
  | "scenario-sweep"
  | "part"
  | "calibration"
  | "training";

/** What the list of runs calls them. */
export type KindLabel =
  | Exclude<KindName, "candle-stress" | "twin-stress" | "desk-results" | "scenario-sweep">
  | "stress"
  | "live";

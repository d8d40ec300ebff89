// The routes of the dashboard's server. The printed address is `http://127.0.0.1:PORT/?token=TOKEN#token=TOKEN`.
//
//   GET  /api/stream                  server-sent events, each an `Update`; resumes from Last-Event-ID
//   GET  /api/moment?timeNs=T         an `Update` with the run at that time, or with `event=N` after that event;
//                                     with `&after=SEQUENCE`, only the changes since that earlier state if possible
//   GET  /api/checkpoint?timeNs=T     the last `Moment` that was kept up to that time or `event`, or null; needs no replay
//   GET  /api/runs                    the folders of the other runs, newest first
//   GET  /api/end?run=FOLDER          an `Update` with the end of one of them; with `&timeNs=T`, a simulation at that time
//   GET  /api/settings?run=FOLDER     an `OptionChange` for each setting or file in which it differs from this run
//   GET  /api/result                  the run's result.json; with `?run=FOLDER`, that of another
//   GET  /api/summary?desk=NAME       the `RunResult` of a finished run; only a paper run has one for each desk
//   GET  /report                      leads to its report.html; with `desk=NAME`, to that of a paper desk if there is one
//   GET  /report/run=FOLDER/PATH      a report.html within a run, whose encoded folder is empty for the server's own
//   GET  /api/trades?desk=NAME        a `TradeList`; the fields of a `TradeQuery` choose another page
//   GET  /api/trade?desk=NAME&key=K   one of them as a `ShownTrade`; it takes the fields of a `TradeChoice` and its fill too
//   GET  /api/chart?agent=A&market=M  the `StrategyChart` of an agent that has `charts`; with `&timeNs=T`, as it was then
//   GET  /api/list                    without a run: a `ListedRun` for each of the project's
//   GET  /api/curve?run=FOLDER        the returns of a listed run, of this one or of another, as pairs of Unix milliseconds and a fraction
//   GET  /api/differences?a=FOLDER&b=FOLDER   the `ComparisonTables` of two of them
//   POST /api/open?run=FOLDER         with the token: serves that run, and returns `{ "url": … }`
//   POST /api/commands                a `Command` as JSON with `Authorization: Bearer TOKEN`; returns a `CommandStatus`
//
// Any failure is `{ "error": "why" }` with a status of 400 or above, or a page for a request that accepts HTML.
import type { KillGrade } from "../../desk/model/kill-grade.ts";
import type { StrategyState } from "../../desk/model/strategy-state.ts";
import type { KindLabel } from "../../results/kinds/kind-name.ts";
import type { MemberResult } from "../../results/performance/member-results.ts";
import type { ResultSummary } from "../../results/performance/result-summary.ts";
import type { DashboardState, ScopeName } from "./state.ts";

/** A row of the list of all runs. */
export interface ListedRun {
  readonly folder: string;
  readonly name: string;
  readonly kind: KindLabel | "unknown";
  /** Unix time of its start, or else of its last change. */
  readonly timeMs: number;
  /** Its data, seed or parameters. */
  readonly detail: string;
  readonly figures: Readonly<Partial<Record<"totalReturn" | "sharpe" | "maxDrawdown" | "trades", number>>>;
  readonly opens: "dashboard" | "report" | null;
  readonly isRunning: boolean;
  /** Whether its files say that its prices are made up. */
  readonly isMadeUp: boolean;
  readonly problem: string | null;
}

/** What the view of a finished run's result shows. */
export interface RunResult {
  readonly summary: ResultSummary;
  /** Only of a swarm. */
  readonly members?: readonly MemberResult[] | undefined;
}

export type Update =
  | ({ readonly kind: "snapshot" } & DashboardState)
  /** `history` holds the rows that were added or changed since the sequence `after`. */
  | ({ readonly kind: "changes"; readonly after: number } & Omit<DashboardState, "run">);

/** A command that is sent again with the same `key` takes effect once. */
export type Command = { readonly key: string } & (
  | ({ readonly kind: "kill"; readonly desk: string; readonly grade: KillGrade } & ScopeName)
  /** It ends one kill of the scope. `grade` and `by` say which, if there are several. */
  | ({
      readonly kind: "resume";
      readonly desk: string;
      readonly reason: string;
      readonly grade?: KillGrade | undefined;
      readonly by?: string | undefined;
    } & ScopeName)
  /** `value` is written as in a scenario. */
  | ({ readonly kind: "limit"; readonly desk: string; readonly limit: string; readonly value: string } & ScopeName)
  | { readonly kind: "switch"; readonly desk: string; readonly strategy: string; readonly to: StrategyState }
  | { readonly kind: "close"; readonly desk: string; readonly agent: string; readonly market: number }
  | { readonly kind: "pause" }
  | { readonly kind: "play" }
  /** From 0.1 to 1,000; null for as fast as possible. */
  | { readonly kind: "pace"; readonly pace: number | null }
  /** A line as for `run --inject`. */
  | { readonly kind: "fault"; readonly fault: string }
  /** `set` is `group.parameter=value`. `keepsLater` repeats what the run got from outside after that event. */
  | { readonly kind: "fork"; readonly event: number; readonly set: string; readonly keepsLater?: boolean | undefined }
);

import type { Connector } from "../../connectors/connector.ts";
import { DEFAULT_WATCH_POLICY } from "../halt/watch-policy.ts";
import { countdownMs, type DeadManPolicy } from "./dead-man-switch.ts";

export interface QuoteSafeguards {
  readonly connector: Pick<
    Connector,
    "armDeadMan" | "isDeadManBySymbol" | "deadManSparesStops" | "cancelsOnDisconnect"
  >;
  readonly policy: DeadManPolicy | "untouched";
  readonly isWatched: boolean;
  /** How many the desk has at the exchange. */
  readonly symbols: number;
}

/** One sentence on what cancels a maker's quotes at an exchange when the desk cannot. */
export function quoteSafeguardsText(safeguards: QuoteSafeguards): string {
  const { connector, isWatched } = safeguards;
  const either = "if the desk's process or the whole machine dies";
  if (connector.cancelsOnDisconnect === true)
    return `${either}, the exchange cancels the quotes when it finds the FIX session gone`;
  if (!isWatched) return `${either}, ${atExchange(safeguards)}`;
  const seconds = DEFAULT_WATCH_POLICY.goneAfterMs / 1_000;
  return (
    `if the desk's process dies, its restart cancels the quotes, or else the watcher after ${seconds} s; ` +
    `if the whole machine dies, ${atExchange(safeguards)}`
  );
}

function atExchange({ connector, policy, symbols }: QuoteSafeguards): string {
  const nothing = "the quotes stay and can fill";
  if (connector.armDeadMan === undefined) return `${nothing}, because the desk has no dead-man switch at this exchange`;
  if (policy === "never" || policy === "untouched")
    return `${nothing}, because the dead-man switch is off (--dead-man-switch unlessStops arms it)`;
  const isBySymbol = connector.isDeadManBySymbol === true;
  const canceled = `the exchange cancels the quotes within ${countdownMs(isBySymbol ? symbols : 1) / 1_000} s`;
  if (policy === "always" || connector.deadManSparesStops === true) return canceled;
  return `${canceled}, unless a stop of the desk rests ${isBySymbol ? "in that symbol" : "there"}`;
}

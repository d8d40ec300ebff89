import type { Market } from "./market.ts";
import type { ParameterWatch } from "./parameters/parameter-watch.ts";
import type { AgentHandlers } from "./port.ts";
import type { ColumnRequest, TextsRequest } from "./strategy/own-column.ts";
import type { AdvicePort } from "./advice/advice-port.ts";

/** What a desk needs of an `AgentGuard`. */
export interface Guard {
  load: number;
  readonly isOut: boolean;
  takeBusyNs(otherNs: number): number;
  stopCallbacks(reason: string, sparedNs: number): void;
  onBehalf<Result>(work: () => Result): Result;
  onOverflow(reason: string): boolean;
}

/** An agent that was made and is not in a run yet. */
export interface MadeAgent {
  readonly name: string;
  /** Its group in the scenario, with the parameters that all members read. */
  readonly group?: {
    readonly name: string;
    readonly parameters: Record<string, unknown>;
    readonly watch?: ParameterWatch | undefined;
  };
  readonly handlers: AgentHandlers;
  /** Only users' agents have one. */
  readonly guard?: Guard | undefined;
  /** A built-in agent whose fills carry their fee and the kind of exit, as those of users' agents do. */
  readonly readsFills?: boolean;
  /** Set if the strategy layer stands around it. */
  readonly onBars?: "plain" | "strategy" | undefined;
  /** The user's own data that it reads. A strategy in another process declares that only later. */
  readonly columns?: readonly ColumnRequest[] | undefined;
  readonly texts?: readonly TextsRequest[] | undefined;
  /** The market of a user's agent, until it has said which it trades. */
  readonly market?: Market;
  /** Where it trades, if its group says so. */
  readonly venues?: readonly string[] | undefined;
  /** Its starting cash, if that is not all of the desk's, and the most that its targets may hold for each 1 of equity. */
  readonly capital?: number | undefined;
  readonly leverage?: number | undefined;
  /** For its advisers, if it has any. */
  readonly advice?: Partial<Pick<AdvicePort, "settings" | "history">>;
  /** Makes it once more, as if it had never lived. */
  readonly makeAnew: () => AgentHandlers;
}

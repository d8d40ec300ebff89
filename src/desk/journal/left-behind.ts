import { decimalGrid, formatOnGrid } from "../../core/decimal.ts";
import { type Problem, UserError } from "../../core/errors.ts";
import { withDesk } from "../model/block-kinds.ts";
import type { AheadGrant } from "../model/entries/ahead-entry.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { Roster } from "../model/roster.ts";

/** Such a file names neither handler, and an upgrade can change it over without any edit. */
const FREQTRADE_HINT =
  ". A Freqtrade file has onBars if it has callbacks, protections, exit_profit_offset, ignore_roi_if_entry_signal, or " +
  "trailing_stop_positive without trailing_only_offset_is_reached. If you have only upgraded, those were not applied " +
  "so far: take them out, or set trailing_only_offset_is_reached = True, until it is flat";

/**
 * Refuses a start for the positions and orders of removed agents, which would be left unmanaged. Their kills are harmless,
 * and still apply if they return.
 * @param doubt begins the message if only the journal says so
 */
export function refusalOf(
  left: readonly Commitment[],
  { roster, folder }: { readonly roster: Roster; readonly folder?: string | undefined },
  doubt = "",
): UserError {
  const problems = left.map(({ agent, message }) => ({ path: roster.agents[agent], message }));
  const advice =
    handlerAdvice(problems, roster, folder) ??
    "removed agents still have positions or orders: bring them back, close what they have " +
      `(${flattenCommand("NAME", folder)}), and take them out then`;
  return new UserError(doubt + advice, { problems });
}

/**
 * Advice for a strategy file that has changed between `onBars` and `onBar`; undefined if the names do not show that. With
 * `onBars` its agent is called `STRATEGY.all-1`, and otherwise `STRATEGY.SYMBOL-1`.
 */
export function handlerAdvice(
  problems: readonly Problem[],
  { agents, strategies, former }: Roster,
  folder?: string,
): string | undefined {
  const present = agents.filter((_, agent) => !former.has(agent));
  for (const strategy of strategies) {
    const before = problems.find(({ path }) => path?.startsWith(`${strategy}.`))?.path;
    const now = present.find((name) => name.startsWith(`${strategy}.`));
    const ofOnBars = `${strategy}.all-1`;
    if (before === undefined || now === undefined || (before !== ofOnBars && now !== ofOnBars)) continue;
    const edit = before === ofOnBars ? "from onBars to onBar" : "from onBar to onBars";
    return (
      `${strategy} has changed ${edit}, which makes it another agent, but ${before} still has positions or orders: ` +
      "undo that edit and start it again, wait until it is flat or close what it has " +
      `(${flattenCommand(before, folder)}), and make the edit then` +
      (before === ofOnBars ? "" : FREQTRADE_HINT)
    );
  }
  return undefined;
}

function flattenCommand(agent: string, folder: string | undefined): string {
  return withDesk(`tradeswarm kill --grade flatten --scope agent --of ${agent}`, folder);
}

export interface Commitment {
  readonly agent: number;
  readonly market: number;
  readonly message: string;
}

/** The positions and orders in a desk's durable state. */
export function commitmentsOf(
  entries: Iterable<DeskEntry>,
  markets: readonly Readonly<Record<"symbol" | "venue" | "lot", string>>[],
): readonly Commitment[] {
  const found: Commitment[] = [];
  const add = ({ agent, market }: Omit<Commitment, "message">, what: string): void =>
    void found.push({ agent, market, message: `${what} ${markets[market].symbol} at ${markets[market].venue}` });
  for (const entry of entries) {
    if (entry.kind === "positionKept" && entry.position.lots !== 0)
      add(
        { agent: entry.subAccount ?? 0, market: entry.market },
        `it holds ${formatOnGrid(entry.position.lots, decimalGrid(markets[entry.market].lot))}`,
      );
    else if (entry.kind === "orderKept" && entry.closed === undefined)
      add(entry.plan, "an order of it may be working:");
    else if (entry.kind === "contingentHeld") add(entry.order, "an order of it waits for its price:");
    else if (entry.kind === "parentHeld") add(entry.plan, "a large order of it is being worked:");
    else for (const grant of grantsIn(entry)) add(grant, "an order of it may have left that the journal lacks:");
  }
  return found;
}

function grantsIn(entry: DeskEntry): readonly AheadGrant[] {
  if (entry.kind === "aheadGranted") return entry.grants;
  return entry.kind === "lostWindowsKept" ? entry.windows.flatMap(({ grants }) => grants) : [];
}

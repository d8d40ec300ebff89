import { formatTimeOfDay } from "../../core/duration.ts";
import { NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { isLocal } from "../../connectors/local.ts";
import { OWNER } from "../../live/desk/folder-owner.ts";
import { shrinkAfterStart, smallHeapFlags } from "../../live/desk/small-processes.ts";
import { openLocalExchange } from "../../live/local-exchange.ts";
import type { DeskAccounts } from "../../live/paper/paper-trading.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";
import { startAfresh } from "../shell/fresh-start.ts";
import { titleOf } from "./desk-name.ts";
import { type Ending, keepDesks, type Keeping } from "./keep-desks.ts";
import { chatsOfDesk, type SettledPlan } from "./settle-terms.ts";
import type { TradeOptions } from "./trade-plan.ts";
import { tryChats } from "./try-chats.ts";

interface Attendance {
  /** The scenario's file, which the processes read. */
  readonly file: string;
  readonly title: string;
  readonly accounts: DeskAccounts;
  readonly hasStandby?: boolean;
  /** Whether the desk's output is this command's, as it comes, in place of a screen. */
  readonly passesOutput?: boolean;
  /** All that is left for the command to do afterwards. With it, this function need not return. */
  readonly ending?: Ending;
}

/** Runs a scenario's desks, their watchers and their market, and shows them until the end. @returns the exit code */
export async function attendDesks(
  { scenario, desks, terms }: SettledPlan,
  options: TradeOptions,
  { file, title, accounts, hasStandby, passesOutput = false, ending }: Attendance,
): Promise<number> {
  const quiet = options.quiet === true;
  // A desk that takes over may inherit positions, and must not wait for a chat.
  for (const { spec, folder } of options.takeOver === true ? [] : desks) await tryChats(spec, folder);
  // Here they outlast a desk that crashes.
  using exchanges = new DisposableStack();
  for (const { folder } of desks) exchanges.use(await openLocalExchange(scenario, folder));
  const keeping: Keeping = {
    trading: {
      scenario: file,
      terms: JSON.stringify(terms),
      accounts,
      hasStandby,
      keepsAll: options.keepAll,
      metrics: options.metrics,
      dashboard: options.port,
      // A market elsewhere opens and closes by the real time of day.
      startsAt:
        accounts.kind === "simulated" && liveBooksOf(scenario).length > 0
          ? formatTimeOfDay((Date.now() * NS_PER_MILLISECOND) % NS_PER_DAY, 0)
          : undefined,
      deskArgs: passesOutput && quiet ? ["--quiet"] : [],
      dataArgs: options.data === undefined ? [] : ["--data", options.data],
    },
    desks: desks.map(({ spec, folder, isNew }) => ({
      name: spec.name,
      folder: folder.path,
      isNew,
      chats: chatsOfDesk(spec),
    })),
    title,
    deskTitle: titleOf(scenario),
    quiet,
    passesOutput,
    ending,
  };
  // A local exchange lives in this process.
  if (ending !== undefined && !scenario.venues.some(isLocal))
    await startAfresh(keeping, { nodeFlags: smallHeapFlags(), env: { TRADESWARM_OWNER: OWNER } });
  shrinkAfterStart();
  return await keepDesks(keeping);
}

import { setTimeout as sleep } from "node:timers/promises";
import { formatTimeOfDay } from "../../core/duration.ts";
import { NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { ChatNotices } from "../../live/alerts/chat-notices.ts";
import { shrinkAfterStart } from "../../live/desk/small-processes.ts";
import { openLocalExchange } from "../../live/local-exchange.ts";
import { type DeskAccounts, PaperTrading } from "../../live/paper/paper-trading.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { passOnLine } from "../shell/json-log.ts";
import { createTerminal } from "../shell/terminal.ts";
import { titleOf, withTitle } from "./desk-name.ts";
import { LiveScreen } from "./live-screen.ts";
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
}

const LOOK_MS = 500;

/** Runs a scenario's desks, their watchers and their market, and shows them until the end. @returns the exit code */
export async function attendDesks(
  { scenario, desks, terms }: SettledPlan,
  options: TradeOptions,
  { file, title, accounts, hasStandby, passesOutput = false }: Attendance,
): Promise<number> {
  const terminal = createTerminal(options);
  // A desk that takes over may inherit positions, and must not wait for a chat.
  for (const { spec, folder } of options.takeOver === true ? [] : desks) await tryChats(spec, folder);
  // Here they outlast a desk that crashes.
  using exchanges = new DisposableStack();
  for (const { folder } of desks) exchanges.use(await openLocalExchange(scenario, folder));
  const screen = new LiveScreen({ title, deskTitle: titleOf(scenario), isQuiet: terminal.isQuiet });
  const isSimulated = accounts.kind === "simulated";
  const trading = new PaperTrading({
    scenario: file,
    terms: JSON.stringify(terms),
    desks: desks.map(({ spec, folder, isNew }) => ({
      name: spec.name,
      folder,
      isNew,
      onGivenUp: async (text: string): Promise<void> => {
        await using notices = new ChatNotices(chatsOfDesk(spec), (line) => screen.log(line));
        notices.tell(`critical: ${withTitle(text, scenario)}`);
      },
    })),
    accounts,
    hasStandby,
    keepsAll: options.keepAll,
    metrics: options.metrics,
    dashboard: options.port,
    // A market elsewhere opens and closes by the real time of day.
    startsAt:
      isSimulated && liveBooksOf(scenario).length > 0
        ? formatTimeOfDay((Date.now() * NS_PER_MILLISECOND) % NS_PER_DAY, 0)
        : undefined,
    deskArgs: passesOutput && terminal.isQuiet ? ["--quiet"] : [],
    dataArgs: options.data === undefined ? [] : ["--data", options.data],
    log: (text) => screen.log(withTitle(text, scenario)),
    passOn: passesOutput ? passOnLine : undefined,
  });
  shrinkAfterStart();
  const interrupt = onInterrupt();
  const over = new AbortController();
  const shown = passesOutput ? undefined : show(trading, screen, over.signal);
  interrupt.signal.addEventListener(
    "abort",
    () =>
      screen.log(
        isSimulated ? "ending: everything is canceled" : "ending: positions and stops are kept for the next start",
      ),
    { once: true },
  );
  try {
    return await trading.run(interrupt.signal);
  } finally {
    over.abort();
    await shown;
    screen.close();
    interrupt.release();
    for (const output of trading.outputs) if (output !== "") terminal.out(output.trimEnd());
  }
}

async function show(trading: PaperTrading, screen: LiveScreen, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    screen.show(await trading.statuses());
    // The end interrupts the pause, which is no error.
    await sleep(LOOK_MS, undefined, { signal }).catch(() => undefined);
  }
}

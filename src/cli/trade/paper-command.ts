import { setTimeout as sleep } from "node:timers/promises";
import { formatTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { readSingleRun } from "../../runs/inputs/read-scenario.ts";
import { PaperTrading, type PaperTradingOptions } from "../../live/paper/paper-trading.ts";
import type { Address } from "../../live/session/open-session.ts";
import { DESKS } from "../operate/find-desk.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { LiveScreen } from "./live-screen.ts";
import { createTerminal } from "../shell/terminal.ts";
import { liveBooksOf, exchangesOf } from "../../world/scenario/exchange-venues.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { join } from "node:path";
import { refuseExchangeFolder } from "../../live/desk/venue-contact.ts";
import { needOfSimulation, paperRun, retirePaperAccount } from "../../live/paper/paper-folders.ts";
import { refuseLiveJournal } from "../../live/exchange-link/exchange-journal.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { chatsOf } from "../../desk/monitor/escalation.ts";
import { checkChats } from "../../live/alerts/chat-services.ts";
import { escalationOf } from "../../world/desk/monitor-policy.ts";
import { withDesks } from "../../runs/inputs/bar-desks.ts";
import { openLocalExchange } from "../../live/local-exchange.ts";
import { isLocal } from "../../connectors/local.ts";
import { tryChats } from "./try-chats.ts";
import { titleOf, withTitle } from "./desk-name.ts";
import { claimFolder } from "../../live/desk/folder-owner.ts";
import { ChatNotices } from "../../live/alerts/chat-notices.ts";
import { checkFirstStart } from "./extra-data.ts";

export interface PaperCommandOptions {
  readonly desks?: string | undefined;
  readonly desk?: string | undefined;
  readonly data?: string | undefined;
  readonly metrics?: Address | undefined;
  readonly port?: Address | undefined;
  readonly runs: string;
  /** Whether the caller has checked the desk's own data and claimed its folder already. */
  readonly isClaimed?: boolean;
  readonly fresh?: boolean | undefined;
  readonly simulated?: boolean | undefined;
  readonly keepAll?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

const LOOK_MS = 500;

/** `tradeswarm paper <scenario>` @returns the exit code */
export async function paperCommand(file: string, options: PaperCommandOptions, title?: string): Promise<number> {
  const terminal = createTerminal({ quiet: options.quiet });
  const scenario = await withDesks(readSingleRun(file, undefined, undefined, { isOpenEnded: true }), file);
  const { desks, name } = scenario;
  if (desks.length === 0) throw new UserError(`${file} has no desk, so nobody would trade`);
  checkChats(chatsOf(desks.flatMap(({ monitor }) => escalationOf(monitor))));
  if (desks.length > 1 && options.desk !== undefined)
    throw new UserError(`--desk: ${file} has ${desks.length} desks, so name their parent folder with --desks`);
  for (const desk of options.isClaimed === true ? [] : desks)
    await checkFirstStart(scenario, desk, { file, folder: folderOf(desk.name, options), isFresh: options.fresh });
  const accountsRun = prepareFolders(scenario, options, (text) => terminal.log(text));
  for (const { name: venue, exchange } of exchangesOf(scenario).filter((spec) => !isLocal(spec)))
    terminal.log(
      `${venue}: paper trading on the market data of ${exchange}; no order goes there, and no money is at risk`,
    );
  return attendDesks(scenario, options, { file, title: title ?? name, accountsRun });
}

/** Runs a scenario's desks, their watchers and their market, and shows them until the end. @returns the exit code */
export async function attendDesks(
  scenario: Scenario,
  options: PaperCommandOptions,
  {
    file,
    title,
    accountsRun,
    liveArgs,
    hasStandby,
  }: Pick<PaperTradingOptions, "accountsRun" | "liveArgs" | "hasStandby"> & Record<"file" | "title", string>,
): Promise<number> {
  const terminal = createTerminal(options);
  const desks = scenario.desks.map(({ name, monitor }) => ({
    name,
    folder: folderOf(name, options),
    onGivenUp: async (text: string): Promise<void> => {
      await using notices = new ChatNotices(chatsOf(escalationOf(monitor)), (line) => screen.log(line));
      notices.tell(`critical: ${withTitle(text, scenario)}`);
    },
  }));
  for (const desk of scenario.desks) await tryChats(desk, folderOf(desk.name, options));
  // Here they outlast a desk that crashes.
  using exchanges = new DisposableStack();
  for (const { folder } of desks) exchanges.use(await openLocalExchange(scenario, folder));
  const screen = new LiveScreen({ title, deskTitle: titleOf(scenario), isQuiet: terminal.isQuiet });
  const trading = new PaperTrading({
    scenario: file,
    desks,
    liveArgs,
    hasStandby,
    runs: options.runs,
    accountsRun,
    keepsAll: options.keepAll,
    metrics: options.metrics,
    dashboard: options.port,
    // A market elsewhere opens and closes by the real time of day.
    startsAt:
      liveBooksOf(scenario).length === 0 || accountsRun !== undefined
        ? undefined
        : formatTimeOfDay((Date.now() * NS_PER_MILLISECOND) % NS_PER_DAY, 0),
    dataArgs: options.data === undefined ? [] : ["--data", options.data],
    log: (text) => screen.log(withTitle(text, scenario)),
  });
  const interrupt = onInterrupt();
  const over = new AbortController();
  const shown = show(trading, screen, over.signal);
  interrupt.signal.addEventListener(
    "abort",
    () =>
      screen.log(
        accountsRun === undefined
          ? "ending: everything is canceled"
          : "ending: positions and stops are kept for the next start",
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

/** @returns the folder of the run if the desks have paper accounts; undefined if they trade in a simulated market */
function prepareFolders(
  scenario: Scenario,
  options: PaperCommandOptions,
  log: (text: string) => void,
): string | undefined {
  const need = options.simulated === true ? "--simulated is given" : needOfSimulation(scenario);
  if (need === undefined && options.data !== undefined)
    throw new UserError("--data is for a recorded book, and this scenario follows an exchange");
  const folders = scenario.desks.map(({ name }) => {
    const folder = folderOf(name, options);
    if (need === undefined || options.fresh === true) refuseLiveJournal(folder, name);
    else refuseExchangeFolder(folder, "--desks");
    if (options.isClaimed !== true) claimFolder(folder);
    const aside = options.fresh === true ? retirePaperAccount(folder) : undefined;
    if (aside !== undefined) log(`${name} begins anew; what it had is in ${aside}`);
    return folder;
  });
  if (need === undefined) return paperRun(folders, { runs: options.runs, name: scenario.name });
  if (liveBooksOf(scenario).length > 0)
    log(
      `${need}, so the market is simulated: it has the scenario's fees and rules, and its accounts begin anew at each start`,
    );
  return undefined;
}

function folderOf(name: string, { desk, desks = DESKS }: PaperCommandOptions): DeskFolder {
  return new DeskFolder(desk ?? join(desks, name));
}

async function show(trading: PaperTrading, screen: LiveScreen, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    screen.show(await trading.statuses());
    // The end interrupts the pause, which is no error.
    await sleep(LOOK_MS, undefined, { signal }).catch(() => undefined);
  }
}

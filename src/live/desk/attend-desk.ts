import { setTimeout as sleep } from "node:timers/promises";

import { UserError } from "../../core/errors.ts";
import { protectionOf } from "../../desk/contingent/protection.ts";
import { UNCONFIRMED } from "../../desk/contingent/resting-stops.ts";
import type { Ingest } from "../../desk/ingest/ingest.ts";
import { blockText, withDesk } from "../../desk/model/block-kinds.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import { STRATEGY_STATES } from "../../desk/model/strategy-state.ts";
import type { Beat } from "../../desk/monitor/heartbeat-watch.ts";
import { OUTSIDE_HANDS, SHUTDOWN } from "../../desk/monitor/kill-sources.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import type { Scopes } from "../../desk/risk/scope.ts";
import type { RunEnd } from "../../kernel/driver.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import { accessBlocks } from "../../desk-host/desk-blocks.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { giveUpOperation } from "../../desk-host/give-up.ts";
import type { ControlAnswer, ControlRequest } from "../control/control-requests.ts";
import { listenForControl } from "../control/control-socket.ts";
import type { DeskFolder } from "./desk-folder.ts";
import type { DeskProcess } from "./desk-process.ts";
import { statusOf } from "./desk-status.ts";
import type { DeskStatus } from "./desk-status.ts";
import { HEARTBEAT_MS, Heartbeat } from "./heartbeat.ts";
import { exchangeModeOf } from "./venue-contact.ts";
import { holdingText, holdingsOf } from "./holdings-status.ts";
import { KillLatch } from "./kill-latch.ts";
import { LatchKeeper } from "./latch-keeper.ts";
import { closeOperation } from "../../desk-host/close-position.ts";
import { hasLostFolder } from "./folder-owner.ts";
import { hedgeStatusText, hedgesOf } from "./hedges-status.ts";

/** How long a desk that ends waits for the venues to confirm that its orders are gone. */
export const LAST_ORDERS_MS = 5_000;
const LOOK_MS = 20;
const EVERYTHING = { scope: "portfolio", name: "portfolio" } as const;

export interface AttendOptions {
  readonly folder: DeskFolder;
  /** Ends the desk: it sends nothing new, cancels what rests, and stops when that is gone. */
  readonly signal: AbortSignal;
  /** What the status shows beyond the desk's own knowledge. */
  readonly about?: () => Pick<DeskStatus, "title" | "chatProblems" | "aiTraders" | "latestOrders">;
  readonly log: (text: string) => void;
}

/**
 * Runs a desk with its supporting services: it writes the heartbeat, persists kills, and answers control requests
 * on the socket in its folder.
 * @throws {UserError} when a venue will not have the desk any more
 */
export async function attendDesk(desk: DeskProcess, { folder, signal, log, about }: AttendOptions): Promise<RunEnd> {
  const { standalone, life } = desk;
  const operate = (operation: Int32Array): void => desk.hand(standalone.actor, operation);
  const latch = new KillLatch(folder);
  const keeper = new LatchKeeper(latch, standalone.desk, operate);
  const unreadable = latch.problem;
  if (unreadable !== undefined)
    log(`${unreadable}; everything is halted until ${withDesk("tradeswarm resume", folder.path)}`);
  keeper.begin();
  const isPaper = exchangeModeOf(folder) === "paper";
  const status = (): DeskStatus => {
    const found = statusOf(standalone.desk, {
      life,
      nowNs: desk.nowNs,
      sessions: desk.sessions,
      pairProblems: desk.succession.status,
      bus: desk.bus?.status,
    });
    return {
      ...found,
      ...about?.(),
      holdings: found.holdings.map((holding) => ({ ...holding, isPaper })),
      kills: found.kills.map((kill) => ({ ...kill, by: keeper.engagedBy(kill) })),
    };
  };
  const control = await listenForControl(folder, (request) => {
    const problem = perform(request, { keeper, operate, desk: standalone.desk, folder });
    return problem === undefined ? { status: status() } : problem;
  });
  // If the heartbeat cannot be written, the socket must not keep the process alive.
  control.unref();
  const heartbeat = new Heartbeat(folder, life);
  heartbeat.write("trading");
  const ended = new AbortController();
  let trouble: string | undefined;
  /** An unwritable folder must not stop the desk, which would leave its orders unattended. */
  const write = (act: () => void): void => {
    if (hasLostFolder(folder)) return void desk.endIfReplaced();
    try {
      act();
      trouble = undefined;
    } catch (error) {
      if (!(error instanceof UserError || (error instanceof Error && "syscall" in error))) throw error;
      if (error.message !== trouble) log(error.message);
      trouble = error.message;
    }
  };
  let namesAtMs = performance.now() + LAST_ORDERS_MS;
  let loggedBlocks: readonly string[] = [];
  const beat = setInterval(() => {
    const blocks = Array.from(accessBlocks(standalone.desk), (block) => blockText(block, folder.path));
    for (const text of blocks) if (!loggedBlocks.includes(text)) log(text);
    loggedBlocks = blocks;
    const { risk } = standalone.desk.path;
    const isKnown = !risk.desk.arePositionsKnown.includes(false) && !isPlacingStops(standalone.desk);
    if (namesAtMs < Infinity && (isKnown || performance.now() > namesAtMs)) {
      namesAtMs = Infinity;
      for (const text of holdingTexts(standalone.desk, isPaper)) log(text);
    }
    write(() => {
      heartbeat.write("trading");
      keeper.follow();
    });
  }, HEARTBEAT_MS);
  const onSignal = (): void => {
    void lastOrders(desk, operate, log).then(() => {
      const isClear = standalone.desk.path.execution.orders.working.length === 0;
      const loneTarget = isClear ? "is canceled until the desk is back" : "may still rest";
      for (const text of holdingTexts(standalone.desk, isPaper, loneTarget)) log(text);
      return ended.abort();
    });
  };
  signal.addEventListener("abort", onSignal, { once: true });
  if (signal.aborted) onSignal();
  let lastBeat: Beat["state"] = "ended";
  try {
    return await desk.run(ended.signal);
  } catch (error) {
    // A failed desk leaves its orders behind, like a killed one: the watcher must not see a clean exit.
    if (!(error instanceof UserError)) lastBeat = "trading";
    throw error;
  } finally {
    signal.removeEventListener("abort", onSignal);
    clearInterval(beat);
    if (signal.aborted) write(() => keeper.keep());
    write(() => heartbeat.write(lastBeat));
    heartbeat.close();
    control.close();
  }
}

interface PerformDependencies {
  readonly folder: DeskFolder;
  readonly keeper: LatchKeeper;
  readonly operate: (operation: Int32Array) => void;
  readonly desk: Desk;
}

/** @returns why a request cannot be met */
function perform(
  request: ControlRequest,
  { keeper, operate, desk, folder }: PerformDependencies,
): Extract<ControlAnswer, { problem: string }> | undefined {
  const { path, ingest } = desk;
  try {
    if (request.ask === "reconcile")
      operate(deskOperation(request.accepts === true ? DeskAction.acceptAccounts : DeskAction.reconcile));
    else if (request.ask === "switch") operate(switchOf(request, path.risk.desk.scopes));
    else if (request.ask === "resetPeak") operate(peakResetOf(desk));
    else if (request.ask === "claim") operate(claimOf(request, path));
    else if (request.ask === "close") operate(closeOperation(desk, request));
    else if (request.ask === "giveUp") operate(giveUpOperation(desk, request, folder.path));
    else if (request.ask === "retry") operate(retryOf(request, ingest));
    else if (request.ask === "resume") keeper.release(request);
    else if (request.ask === "kill") {
      const { scope, name, grade, by } = request;
      keeper.engage({ scope, name, grade, by, at: new Date().toISOString() });
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { problem: error.message };
  }
}

/** @throws {UserError} before the desk knows its equity */
function peakResetOf({ equity }: Desk): Int32Array {
  if (!equity.isOpen) throw new UserError("the desk has not valued its accounts yet: try again in a moment");
  return deskOperation(DeskAction.resetPeaks);
}

/** @throws {UserError} when there is no such strategy */
function switchOf({ strategy, to }: ControlRequest & { ask: "switch" }, scopes: Scopes): Int32Array {
  const scope = scopes.find("strategy", strategy)?.number;
  if (scope !== undefined)
    return deskOperation(DeskAction.switchStrategy, { scope, grade: STRATEGY_STATES.indexOf(to) });
  const names = scopes.all.filter(({ kind }) => kind === "strategy").map(({ name }) => name);
  throw new UserError(`the desk has no strategy ${strategy}: expected ${names.join(", ")}`);
}

/** @throws {UserError} where there is no such fill or agent */
function claimOf({ fill, agent }: ControlRequest & { ask: "claim" }, { portfolio, risk }: OrderPath): Int32Array {
  const fills = portfolio.quarantine.list().map(({ number }) => number);
  if (!fills.includes(fill))
    throw new UserError(`no fill ${fill} waits; there ${fills.length === 0 ? "is none" : `are ${fills.join(", ")}`}`);
  const { scopes, roster } = risk.desk;
  const scope = scopes.find("agent", agent);
  if (scope === undefined) throw new UserError(`the desk has no agent ${agent}: expected ${roster.agents.join(", ")}`);
  return deskOperation(DeskAction.claimFill, { scope: scope.number, item: fill });
}

/** @throws {UserError} where no such message is kept */
function retryOf({ message }: ControlRequest & { ask: "retry" }, { quarantine }: Ingest): Int32Array {
  const kept = quarantine.list().map(({ number }) => number);
  if (!kept.includes(message)) {
    const range = kept.length === 0 ? "none is" : `those kept are ${kept[0]} to ${kept.at(-1)}`;
    throw new UserError(`no refused message ${message} is kept: ${range}`);
  }
  return deskOperation(DeskAction.retryMessage, { item: message });
}

/** Halts everything and waits until nothing but stops rests anywhere, as far as the venues confirm it in time. */
async function lastOrders(
  { standalone: { desk } }: DeskProcess,
  operate: (operation: Int32Array) => void,
  log: (text: string) => void,
): Promise<void> {
  const { execution, risk } = desk.path;
  const scope = risk.desk.scopes.find(EVERYTHING.scope, EVERYTHING.name)?.number;
  operate(
    deskOperation(DeskAction.engageKill, {
      scope,
      grade: KILL_GRADES.indexOf("halt"),
      item: OUTSIDE_HANDS.indexOf(SHUTDOWN),
    }),
  );
  const untilMs = performance.now() + LAST_ORDERS_MS;
  do await sleep(LOOK_MS);
  while (
    (execution.orders.working.length > 0 || isPlacingStops(desk) || desk.agents.hedges.real.isWorking) &&
    performance.now() < untilMs
  );
  const left = execution.orders.working.map(({ clientOrderId }) => clientOrderId);
  if (left.length > 0) log(`no venue has confirmed that these orders are gone: ${left.join(", ")}`);
  for (const hedge of hedgesOf(risk.desk))
    log(hedgeStatusText({ ...hedge, agent: desk.roster.namesOf(hedge.agent).shown }));
}

function isPlacingStops({ path, agents }: Desk): boolean {
  return (
    ![...path.execution.orders.stops].every(isSettled) ||
    protectionOf(agents.contingent, path).some(({ problem }) => problem === UNCONFIRMED)
  );
}

/** At a real exchange all positions, elsewhere those with a stop. */
function holdingTexts(desk: Desk, isPaper: boolean, loneTarget?: string): readonly string[] {
  return holdingsOf(desk, isPaper)
    .filter(({ problem }) => problem !== null || desk.path.accounts.followers.size > 0)
    .map((holding) => holdingText(holding, loneTarget));
}

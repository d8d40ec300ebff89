import { LIMITS } from "../desk/model/limits.ts";
import { KILL_GRADES } from "../desk/model/kill-grade.ts";
import { OUTSIDE_HANDS } from "../desk/monitor/kill-sources.ts";
import type { Scope } from "../desk/model/scope.ts";
import { STRATEGY_STATES } from "../desk/model/strategy-state.ts";
import type { ActorContext } from "../kernel/actor.ts";
import { DeskAction, OperateDeskWord } from "../model/desk-control.ts";
import { RecordKind } from "../model/record.ts";
import type { Desk } from "./desk.ts";
import { closePosition } from "./close-position.ts";
import { giveUp } from "./give-up.ts";

/** The parts of a desk that an operator controls. */
export type OperatedDesk = Pick<
  Desk,
  | "options"
  | "path"
  | "ports"
  | "kill"
  | "ingest"
  | "strategies"
  | "reconcile"
  | "changeLimits"
  | "agents"
  | "splitGuard"
  | "record"
  | "value"
>;

const [OPERATOR] = OUTSIDE_HANDS;

/** The person at the desk's switch, whose orders come from outside of the run. */
export class DeskOperator {
  readonly #desk: OperatedDesk;

  constructor(desk: OperatedDesk) {
    this.#desk = desk;
  }

  onMessage({ nowNs }: ActorContext, words: Int32Array, at: number): void {
    const { kill, path, ingest, strategies, options } = this.#desk;
    const scope = path.risk.desk.scopes.all[words[at + OperateDeskWord.scope]];
    if (words[at] !== RecordKind.operateDesk || scope === undefined) return;
    const [value] = new Float64Array(words.buffer, words.byteOffset + 4 * (at + OperateDeskWord.value), 1);
    switch (words[at + OperateDeskWord.action]) {
      case DeskAction.engageKill: {
        const grade = KILL_GRADES[words[at + OperateDeskWord.grade]];
        const by = OUTSIDE_HANDS[words[at + OperateDeskWord.item]];
        // The order may come twice, from the person and from the latch on disk.
        const isHeld = kill.engaged.some((held) => held.scope === scope && held.grade === grade && held.by === by);
        if (isHeld) break;
        // One message a venue, before the desk's own cancels, which wait for their turn under its rate limits.
        if (grade !== "reduceOnly") this.#cancelAll(scope);
        kill.engage(scope, grade, { by, nowNs });
        break;
      }
      case DeskAction.releaseKill:
        kill.releaseLike(scope, {
          grade: KILL_GRADES[words[at + OperateDeskWord.grade]],
          by: OUTSIDE_HANDS[words[at + OperateDeskWord.item]],
        });
        break;
      case DeskAction.endShutdown:
        kill.endShutdown(scope);
        break;
      case DeskAction.switchStrategy:
        if (scope.kind === "strategy") {
          const to = STRATEGY_STATES[words[at + OperateDeskWord.grade]];
          strategies.switch(options.roster.strategies.indexOf(scope.name), to, OPERATOR);
        }
        break;
      case DeskAction.acceptAccounts:
        this.#desk.splitGuard.accept();
        for (const follower of path.accounts.followers.values()) follower.accept();
        path.accounts.unknownPast.accept();
        this.#desk.reconcile();
        break;
      case DeskAction.reconcile:
        this.#desk.reconcile();
        break;
      case DeskAction.resetPeaks:
        path.risk.desk.equity.resetPeaks();
        // A valuation journals the peaks, and shows them to breakers and alerts.
        this.#desk.value();
        break;
      case DeskAction.claimFill:
        if (scope.kind === "agent") path.claim(words[at + OperateDeskWord.item], scope.row);
        break;
      case DeskAction.closePosition:
        if (scope.kind === "agent")
          closePosition(this.#desk, { agent: scope.row, market: words[at + OperateDeskWord.item] });
        break;
      case DeskAction.giveUp:
        if (scope.kind === "agent")
          giveUp(this.#desk, { agent: scope.row, market: words[at + OperateDeskWord.item] }, value);
        break;
      case DeskAction.retryMessage:
        ingest.replay(words[at + OperateDeskWord.item]);
        break;
      case DeskAction.changeLimit: {
        const limit = LIMITS[words[at + OperateDeskWord.item]].name;
        this.#desk.changeLimits([{ scope: scope.kind, name: scope.name, limit, value }], OPERATOR);
        break;
      }
      default:
    }
  }

  /** Of a whole venue, or of all; an agent's or a strategy's orders rest among others. */
  #cancelAll({ kind, name }: Scope): void {
    const { ports, options } = this.#desk;
    for (const [venue, port] of ports.entries()) {
      if (kind === "portfolio" || (kind === "venue" && name === options.listing.venues[venue])) port.cancelAll();
    }
  }
}

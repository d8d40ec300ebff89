import { UserError } from "../../core/errors.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { OUTSIDE_HANDS, OWN_GUARD, SHUTDOWN, isAutomatic, isPassing } from "../../desk/monitor/kill-switch.ts";
import type { Kill } from "../../desk/monitor/kill-switch.ts";
import { VOLATILITY_HALT } from "../../desk/monitor/volatility-halts.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import type { Desk } from "../../trading/desk.ts";
import { isAt, isSame } from "./kill-latch.ts";
import type { KillLatch, LatchedKill, LatchedScope } from "./kill-latch.ts";

/** Keeps a running desk's kill switch and the latch on disk in step. */
export class LatchKeeper {
  readonly #latch: KillLatch;
  readonly #desk: Desk;
  readonly #hand: (operation: Int32Array) => void;
  /** Kills that the desk had engaged when it was last looked at. */
  #seen: readonly LatchedKill[] = [];
  /** What the latch held then. */
  #latched: readonly LatchedKill[] = [];
  /** Kills of the journal that `begin` has asked the desk to lift. */
  #lifted: readonly Kill[] = [];

  constructor(latch: KillLatch, desk: Desk, hand: (operation: Int32Array) => void) {
    this.#latch = latch;
    this.#desk = desk;
    this.#hand = hand;
  }

  /**
   * Applies the kills of the latch and the journal to a starting desk, except those released while it
   * did not run. The latch may lack what the desk had engaged right before it died.
   * @throws {UserError} where the latch stops something that the desk does not have
   */
  begin(): void {
    this.#latch.reserve();
    const latched = this.#latch.read();
    this.#latched = latched;
    const engaged = this.#engaged();
    const { settled } = this.#latch;
    // Releasing such a scope and stopping it again would let it trade in between.
    const staying = settled.filter((scope) => staysStopped(scope, { engaged, latched }));
    const isLifted = (kill: LatchedKill): boolean =>
      staying.some((scope) => isAt(scope, kill)) ? kill.by === SHUTDOWN : settled.some((scope) => isAt(scope, kill));
    this.#lifted = this.#desk.kill.engaged.filter(
      (kill) => kill.by !== VOLATILITY_HALT && isLifted(latchedKillOf(kill)),
    );
    const left = engaged.filter((kill) => !isLifted(kill));
    for (const kill of engaged.filter(isLifted)) {
      if (!staying.some((scope) => isAt(scope, kill))) this.#operate(DeskAction.releaseKill, kill);
    }
    for (const kill of latched) {
      if (!left.some((held) => isSame(held, kill))) this.#operate(DeskAction.engageKill, kill);
    }
    for (const scope of staying) this.#operate(DeskAction.endShutdown, scope);
  }

  /** Makes the next start lift the halt with which the desk is about to end, but no kill that holds now. */
  end(scope: LatchedScope): void {
    this.follow();
    this.#latch.settle(scope);
  }

  /** Persists the desk's own kills and releases, and applies those latched by other processes. */
  follow(): void {
    // Seen now, their end would pass for a release of what the latch holds.
    if (this.#lifted.some((kill) => this.#desk.kill.engaged.includes(kill))) return;
    this.#latch.forgetSettled();
    const engaged = this.#engaged();
    const has = (kills: readonly LatchedKill[], kill: LatchedKill): boolean => kills.some((held) => isSame(held, kill));
    for (const kill of engaged) if (!has(this.#seen, kill)) this.#latch.engage(kill);
    for (const kill of this.#seen) if (!has(engaged, kill)) this.#latch.drop(kill);
    this.#seen = engaged;
    const latched = this.#latch.read();
    for (const kill of latched) {
      if (!has(this.#latched, kill) && !has(engaged, kill)) this.#operate(DeskAction.engageKill, kill);
    }
    this.#latched = latched;
  }

  engage(kill: LatchedKill): void {
    this.#scopeOf(kill);
    try {
      this.#latch.engage(kill);
      this.#latched = this.#latch.read();
    } catch (error) {
      // A failing disk must not prevent a kill. `follow` persists it once the disk recovers.
      if (!(error instanceof UserError)) throw error;
    }
    this.#operate(DeskAction.engageKill, kill);
  }

  release(kill: Pick<LatchedKill, "scope" | "name">): void {
    this.#scopeOf(kill);
    this.#latch.release(kill);
    this.#operate(DeskAction.releaseKill, kill);
  }

  /** The origin of a kill; for an operator, the name. */
  engagedBy(kill: Pick<LatchedKill, "scope" | "name" | "grade" | "by">): string {
    return this.#latched.find((held) => isSame(held, kill))?.by ?? kill.by;
  }

  /** What holds until a person releases it. A volatility halt ends by itself, and the desk's journal remembers when. */
  #engaged(): readonly LatchedKill[] {
    return this.#desk.kill.engaged.filter(({ by }) => by !== VOLATILITY_HALT).map(latchedKillOf);
  }

  #operate(action: DeskAction, kill: LatchedScope & Partial<Pick<LatchedKill, "grade" | "by">>): void {
    const grade = kill.grade === undefined ? 0 : KILL_GRADES.indexOf(kill.grade);
    // People have names, which a record has no room for.
    const item = OUTSIDE_HANDS.indexOf(
      OUTSIDE_HANDS.find((hand) => hand === kill.by) ?? (isAutomatic(kill.by ?? "") ? OWN_GUARD : "operator"),
    );
    this.#hand(deskOperation(action, { scope: this.#scopeOf(kill), grade, item }));
  }

  #scopeOf({ scope, name }: Pick<LatchedKill, "scope" | "name">): number {
    const { scopes } = this.#desk.path.risk.desk;
    const found = scopes.find(scope, name);
    if (found !== undefined) return found.number;
    const names = scopes.all.filter(({ kind }) => kind === scope).map((each) => each.name);
    throw new UserError(`the desk has no ${scope} ${name}: expected ${names.join(", ")}`);
  }
}

function latchedKillOf({ scope, grade, by }: Kill): LatchedKill {
  return { scope: scope.kind, name: scope.name, grade, by, at: new Date().toISOString() };
}

/** Whether a scope waits for a person, and nothing but the halt of a shutdown has ended there. */
function staysStopped(scope: LatchedScope, kills: Record<"engaged" | "latched", readonly LatchedKill[]>): boolean {
  const engaged = kills.engaged.filter((kill) => isAt(scope, kill) && kill.by !== SHUTDOWN);
  const latched = kills.latched.filter((kill) => isAt(scope, kill));
  if (latched.every(isPassing) || latched.some(({ by }) => by === SHUTDOWN)) return false;
  return engaged.every((kill) => latched.some((held) => isSame(held, kill)));
}

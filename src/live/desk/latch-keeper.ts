import { UserError } from "../../core/errors.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SHUTDOWN, handOf, nextToRelease } from "../../desk/monitor/kill-sources.ts";
import type { Kill } from "../../desk/monitor/kill-switch.ts";
import { VOLATILITY_HALT } from "../../desk/monitor/volatility-halts.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { isAt, isSame } from "./kill-latch.ts";
import type { KillLatch, LatchedKill, LatchedScope, NamedKill } from "./kill-latch.ts";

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
   * Applies the kills of the latch and the journal to a starting desk. It lifts only the halt of the last shutdown, and
   * what was released while the desk did not run. The latch may lack what the desk had engaged right before it died.
   * @throws {UserError} where the latch stops something that the desk does not have
   */
  begin(): void {
    this.#latch.reserve();
    const engaged = this.#desk.kill.engaged.filter(({ by }) => by !== VOLATILITY_HALT);
    const latched = this.#latch.read().filter(({ by }) => by !== SHUTDOWN);
    this.#latched = latched;
    this.#lifted = engaged.filter((kill) => kill.by === SHUTDOWN || this.#latch.wasReleased(latchedKillOf(kill)));
    // New kills come first, so that the desk cannot trade between a release and one of them.
    for (const kill of latched) {
      if (!engaged.some((held) => isSame(latchedKillOf(held), kill))) this.#operate(DeskAction.engageKill, kill);
    }
    for (const kill of this.#lifted)
      this.#operate(kill.by === SHUTDOWN ? DeskAction.endShutdown : DeskAction.releaseKill, latchedKillOf(kill));
    for (const kill of this.#latch.read()) if (kill.by === SHUTDOWN) this.#latch.drop(kill);
  }

  /** Persists the desk's own kills and releases, and applies those latched by other processes. */
  follow(): void {
    if (this.#isLifting()) return;
    this.#latch.forgetSettled();
    this.keep();
    const latched = this.#latch.read();
    for (const kill of latched) {
      if (!has(this.#latched, kill) && !has(this.#seen, kill)) this.#operate(DeskAction.engageKill, kill);
    }
    this.#latched = latched;
  }

  /** Writes down the kills that the desk has engaged or ended since the last call. */
  keep(): void {
    if (this.#isLifting()) return;
    const engaged = this.#engaged();
    for (const kill of engaged) if (!has(this.#seen, kill)) this.#latch.engage(kill);
    for (const kill of this.#seen) if (!has(engaged, kill)) this.#latch.drop(kill);
    this.#seen = engaged;
  }

  /** Whether the desk has yet to carry out the releases of its start. Until then, the latch must not take those kills back. */
  #isLifting(): boolean {
    const { engaged } = this.#desk.kill;
    return this.#lifted.some(({ by, atNs }) => engaged.some((kill) => kill.by === by && kill.atNs === atNs));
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

  /** Ends one kill of a scope: the one that is named, or else the next in turn. */
  release(wanted: LatchedScope & Parameters<typeof nextToRelease>[1]): void {
    this.#scopeOf(wanted);
    const held = [...this.#desk.kill.engaged.map(latchedKillOf), ...this.#latch.read()];
    const kill = nextToRelease(
      held.filter((each) => isAt(wanted, each)),
      wanted,
    );
    if (kill === undefined) return;
    this.#latch.drop(kill);
    this.#operate(DeskAction.releaseKill, kill);
  }

  /** The origin of a kill; for an operator, the name. */
  engagedBy(kill: NamedKill): string {
    return this.#latched.find((held) => isSame(held, kill))?.by ?? kill.by;
  }

  /** What holds until a person releases it. A shutdown and a volatility halt end without one. */
  #engaged(): readonly LatchedKill[] {
    return this.#desk.kill.engaged.filter(({ by }) => by !== VOLATILITY_HALT && by !== SHUTDOWN).map(latchedKillOf);
  }

  #operate(action: DeskAction, kill: NamedKill): void {
    const grade = KILL_GRADES.indexOf(kill.grade);
    this.#hand(deskOperation(action, { scope: this.#scopeOf(kill), grade, item: handOf(kill.by) }));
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

function has(kills: readonly LatchedKill[], kill: LatchedKill): boolean {
  return kills.some((held) => isSame(held, kill));
}

import type { Nanos } from "../core/units.ts";
import { FAILING_JOURNAL } from "../desk/monitor/kill-sources.ts";
import type { ActorContext } from "../kernel/actor.ts";
import { JournalWord } from "../model/desk-control.ts";
import { RecordKind } from "../model/record.ts";
import type { Desk } from "./desk.ts";

/** The state of the journal's disk, as reported from outside the run. */
export class DeskDisk {
  readonly #desk: Pick<Desk, "path" | "kill" | "ports" | "onDurable" | "passingHalts">;
  #isFailing = false;

  constructor(desk: Pick<Desk, "path" | "kill" | "ports" | "onDurable" | "passingHalts">) {
    this.#desk = desk;
  }

  /** @returns whether the message was about the journal */
  onMessage({ nowNs, doubles }: ActorContext, words: Int32Array, at: number): boolean {
    if (words[at] !== RecordKind.journalChanged) return false;
    const wasFailing = this.#isFailing;
    this.#isFailing = words[at + JournalWord.isFailing] === 1;
    if (this.#isFailing) this.#halt(nowNs);
    else this.#desk.onDurable(doubles[(at + JournalWord.entry) >> 1]);
    if (this.#isFailing !== wasFailing) this.#desk.path.accounts.onDisk(this.#isFailing ? "failing" : "working");
    return true;
  }

  /** Halts the desk again if it is released while the disk still fails, and ends the halts whose fault has passed. */
  tick(nowNs: Nanos): void {
    if (this.#isFailing && !this.#desk.kill.engaged.some(({ by }) => by === FAILING_JOURNAL)) this.#halt(nowNs);
    this.#desk.passingHalts.tick(nowNs, { isDiskFailing: this.#isFailing });
  }

  /**
   * Nothing can be written, so nothing new may be sent. The kill switch's cancels wait
   * for the journal like everything else, so venues are asked to cancel all without it.
   */
  #halt(nowNs: Nanos): void {
    const { path, kill, ports } = this.#desk;
    const scope = path.risk.desk.scopes.find("portfolio", "portfolio");
    if (scope !== undefined) kill.engage(scope, "halt", { by: FAILING_JOURNAL, nowNs });
    for (const port of ports) port.cancelAll();
  }
}

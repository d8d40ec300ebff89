import { existsSync } from "node:fs";
import { z } from "zod";

import { UserError } from "../../core/errors.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { areAlike, isPassing, WITH_ALL_ORDERS } from "../../desk/monitor/kill-sources.ts";
import { readText, replaceFile } from "./desk-folder.ts";
import type { DeskFolder } from "./desk-folder.ts";

const FILE = "kill.json";

const latchedKill = z.strictObject({
  scope: z.enum(SCOPE_KINDS),
  name: z.string(),
  grade: z.enum(KILL_GRADES),
  /** The kill's origin and time, for display. */
  by: z.string(),
  at: z.string(),
});
/** One that was stored without its grade and source is for all kills of its scope that the latch lacks. */
const release = latchedKill.omit({ at: true }).partial({ grade: true, by: true });
const latch = z.strictObject({
  kills: z.array(latchedKill),
  /** The releases made while the desk was down, which its journal lacks. */
  settled: z.array(release).default([]),
});
type Latch = z.output<typeof latch>;

/** A kill that holds, whether the desk runs or not. */
export type LatchedKill = z.output<typeof latchedKill>;
/** As much of it as tells it from the others. */
export type NamedKill = Omit<LatchedKill, "at">;
/** Where it holds. */
export type LatchedScope = Pick<LatchedKill, "scope" | "name">;

/**
 * What of a desk is stopped, on disk: a desk that starts begins with it, and nothing but an explicit release ends it. It is
 * a file of its own, so that it can be engaged for a desk that hangs, whatever state its journal is in.
 */
export class KillLatch {
  readonly #path: string;

  constructor(folder: DeskFolder) {
    this.#path = folder.file(FILE);
  }

  /** An unreadable file counts as a halt of everything, because what it held is not known to be released. */
  read(): readonly LatchedKill[] {
    return this.#read().kills;
  }

  /** Whether the whole desk waits for a person. */
  get haltsEverything(): boolean {
    return this.read().some((kill) => kill.scope === "portfolio" && kill.grade !== "reduceOnly" && !isPassing(kill));
  }

  /** Whether `kill --all-orders` has taken the stops away, and no desk has run since its release to place them again. */
  get hasCanceledStops(): boolean {
    const { kills, settled } = this.#read();
    return [...kills, ...settled].some(({ by = "" }) => by.endsWith(WITH_ALL_ORDERS));
  }

  /** Whether a kill that the journal has was released while the desk was down. */
  wasReleased(kill: NamedKill): boolean {
    const { kills, settled } = this.#read();
    const isMeant = settled.some(({ grade = kill.grade, by = kill.by, ...scope }) =>
      isSame({ ...scope, grade, by }, kill),
    );
    return isMeant && !kills.some((held) => isSame(held, kill));
  }

  /** Why the file cannot be read, if so. */
  get problem(): string | undefined {
    return this.#read().problem;
  }

  /** The whole latch, for copying it to another host. */
  get text(): string {
    const { kills, settled } = this.#read();
    return JSON.stringify({ kills, settled });
  }

  set text(text: string) {
    this.#write(latch.parse(JSON.parse(text)));
  }

  #read(): Latch & { readonly problem?: string } {
    try {
      const text = readText(this.#path);
      return text === undefined ? { kills: [], settled: [] } : latch.parse(JSON.parse(text));
    } catch (error) {
      const found = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
      const problem = error instanceof UserError ? found : `${this.#path} cannot be read: ${found}`;
      return { kills: [haltOfEverything(`an unreadable ${FILE}`)], settled: [], problem };
    }
  }

  /** Has the file take its place on the disk, so that it can be written when that is full. */
  reserve(): void {
    if (!existsSync(this.#path)) this.#write({ kills: [], settled: [] });
  }

  /** Engages a kill; one of the same scope and grade that holds already stays as it is. */
  engage(kill: LatchedKill): void {
    const { kills, settled, problem } = this.#read();
    const isHeld = kills.some((held) => isSame(held, kill));
    if (!isHeld || problem !== undefined) this.#write({ kills: isHeld ? kills : [...kills, kill], settled });
  }

  /** Releases every kill of a scope. */
  release(scope: LatchedScope): void {
    this.#remove((kill) => isAt(scope, kill));
  }

  /** Releases one kill. Another that a person has just latched at its scope stays. */
  drop(ended: NamedKill): void {
    this.#remove((kill) => isSame(ended, kill));
  }

  #remove(hasEnded: (kill: LatchedKill) => boolean): void {
    const { kills, settled } = this.#read();
    const left = kills.filter((kill) => !hasEnded(kill));
    if (left.length < kills.length) this.#write({ kills: left, settled });
  }

  /** Releases a kill of a desk that does not run, and has its next start do the same. */
  settle({ scope, name, grade, by }: NamedKill): void {
    const { kills, settled } = this.#read();
    const ended = { scope, name, grade, by };
    this.#write({ kills: kills.filter((kill) => !isSame(ended, kill)), settled: [...settled, ended] });
  }

  /** The desk has done so. */
  forgetSettled(): void {
    const { kills, settled } = this.#read();
    if (settled.length > 0) this.#write({ kills, settled: [] });
  }

  #write(kept: Latch): void {
    replaceFile(this.#path, `${JSON.stringify(kept, undefined, 2)}\n`);
  }
}

export function haltOfEverything(by: string): LatchedKill {
  return { scope: "portfolio", name: "portfolio", grade: "halt", by, at: new Date().toISOString() };
}

export function isAt({ scope, name }: LatchedScope, kill: LatchedScope): boolean {
  return kill.scope === scope && kill.name === name;
}

/** Whether two kills do the same, and end in the same way. */
export function isSame(a: NamedKill, b: NamedKill): boolean {
  return isAt(a, b) && areAlike(a, b);
}

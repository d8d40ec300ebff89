import { existsSync } from "node:fs";
import { z } from "zod";

import { UserError } from "../../core/errors.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { isAutomatic, isPassing } from "../../desk/monitor/kill-switch.ts";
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
const latch = z.strictObject({
  kills: z.array(latchedKill),
  /** Overrides the desk's journal, which lacks the releases made while the desk was down. */
  settled: z.array(latchedKill.pick({ scope: true, name: true })).default([]),
});
type Latch = z.output<typeof latch>;

/** A kill that holds, whether the desk runs or not. */
export type LatchedKill = z.output<typeof latchedKill>;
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

  /** Scopes in which the latch overrides the journal at startup. */
  get settled(): readonly LatchedScope[] {
    return this.#read().settled;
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
  drop(ended: LatchedKill): void {
    this.#remove((kill) => isSame(ended, kill));
  }

  #remove(hasEnded: (kill: LatchedKill) => boolean): void {
    const { kills, settled } = this.#read();
    const left = kills.filter((kill) => !hasEnded(kill));
    if (left.length < kills.length) this.#write({ kills: left, settled });
  }

  /** Makes the latch override the journal for a scope at the next start. */
  settle({ scope, name }: LatchedScope): void {
    const { kills, settled } = this.#read();
    this.#write({ kills, settled: [...settled.filter((each) => !isAt({ scope, name }, each)), { scope, name }] });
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
export function isSame(
  a: Pick<LatchedKill, "scope" | "name" | "grade" | "by">,
  b: Pick<LatchedKill, "scope" | "name" | "grade" | "by">,
): boolean {
  if (!isAt(a, b) || a.grade !== b.grade) return false;
  return a.grade !== "halt" || (isAutomatic(a.by) === isAutomatic(b.by) && isPassing(a) === isPassing(b));
}

// A standby trades what its leader has traded, whatever has become of the user's files.
import { statSync } from "node:fs";
import { OtherCode } from "../standby/start-over.ts";
import { sharedFolder, type Succession } from "../standby/succession.ts";
import { CODE_FILES, findCode, type KeptAgent } from "./code-record.ts";
import type { CodePlace, DeskCode } from "./desk-code.ts";
import { versionOf } from "./kept-agents.ts";

const LOOK_MS = 100;

/** A desk's code, as one of its two hosts sends and receives it. */
export class SharedCode {
  readonly #code: DeskCode;
  readonly #place: CodePlace;
  readonly #desk: string;
  readonly #log: (text: string) => void;
  /** Of the agents that a leader has last sent. */
  #received = "";

  constructor(code: DeskCode, place: CodePlace, desk: string, log: (text: string) => void) {
    this.#code = code;
    this.#place = place;
    this.#desk = desk;
    this.#log = log;
  }

  /** For the greeting, so that a leader sends its code only once. */
  get received(): string {
    return this.#received;
  }

  /** What a leader sends to a standby that has received this version. */
  agentsFor(received: string): readonly KeptAgent[] | undefined {
    this.#received = "";
    const { agents } = this.#code;
    return versionOf(agents) === received ? undefined : agents;
  }

  /** Stores the leader's code. @returns whether the standby must load its agents again @throws {UserError} */
  receive(leaders: readonly KeptAgent[]): boolean {
    const replaced = this.#code.follow(leaders);
    if (replaced !== undefined) this.#code.confirm(this.#place, this.#desk);
    this.#received = versionOf(leaders);
    if (replaced === undefined) this.#log("it keeps its adopted code, and trades that when it takes over");
    else if (replaced.length > 0) this.#log(`it takes the leader's code: ${replaced.join(", ")}`);
    return replaced !== undefined && replaced.length > 0;
  }
}

/** The succession of a standby in the leader's folder. It starts over if the leader's code turns out to be other than its own. */
export function standbyWith(code: DeskCode, { folder, account }: CodePlace): Succession {
  const succession = sharedFolder("standby");
  return {
    ...succession,
    awaitLead: async (journal, memory, events) => {
      const changed = new AbortController();
      let seenMs: number | undefined;
      const look = (): void => {
        const writtenMs = writtenMsOf(folder.file(CODE_FILES[account]));
        const leaders = writtenMs === seenMs ? undefined : findCode(folder, account)?.agents;
        seenMs = writtenMs;
        if (leaders !== undefined && (code.follow(leaders) ?? []).length > 0) changed.abort();
      };
      look();
      const timer = setInterval(look, LOOK_MS);
      const signal = AbortSignal.any([events.signal, changed.signal]);
      const epoch = await succession
        .awaitLead(journal, memory, { ...events, signal })
        .finally(() => clearInterval(timer));
      if (epoch === undefined && !events.signal.aborted) throw new OtherCode("the leader trades other code");
      return epoch;
    },
  };
}

function writtenMsOf(path: string): number | undefined {
  try {
    return statSync(path).mtimeMs;
  } catch {
    return undefined;
  }
}

import { formatDuration, formatTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import type { DirectiveInput } from "../../kernel/external-input.ts";
import type { VirtualDriver } from "../../kernel/virtual-driver.ts";
import { Handover } from "../../loading/watchdog/handover.ts";
import { LineSplitter } from "../../store/import/line-splitter.ts";
import { FaultCommands } from "../../world/fault-commands.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

const LINE_BYTES_MAX = 65_536;

/** Takes faults while a run goes on, a command a line, and answers each: what begins when, or why it cannot be. */
export class FaultConsole {
  readonly #scenario: Scenario;
  readonly #input: NodeJS.ReadStream;
  readonly #commands: FaultCommands;
  readonly #taken = new Handover<{ text: string; nowNs: Nanos; beginNs: Nanos }>("fault");
  #stopReading: (() => void) | undefined;

  /** @throws {UserError} where nothing could go wrong in the scenario's network */
  constructor(scenario: Scenario, input: NodeJS.ReadStream) {
    this.#scenario = scenario;
    this.#input = input;
    this.#commands = new FaultCommands(scenario);
  }

  /** What was typed before the supervisor started the run over. */
  earlierFaults(): DirectiveInput[] {
    return this.#taken.inherited
      .map(({ text, nowNs, beginNs }) => ({ timeNs: nowNs, directive: this.#commands.read(text).begin(beginNs) }))
      .sort((a, b) => a.timeNs - b.timeNs);
  }

  /** Reads from now on. Lines that came before wait in the stream. */
  open(driver: VirtualDriver, log: (text: string) => void): void {
    const onLine = (line: string): void => {
      const text = line.trim();
      if (text !== "" && !text.startsWith("#")) log(this.#take(text, driver));
    };
    const onOverlongLine = (_start: string, number: number): void =>
      log(`not done: line ${number}: expected at most ${LINE_BYTES_MAX} bytes, found more`);
    const lines = new LineSplitter({ onLine, onOverlongLine }, { lineBytesMax: LINE_BYTES_MAX });
    const [push, end] = [lines.push.bind(lines), lines.end.bind(lines)];
    this.#input.on("data", push).on("end", end).resume();
    this.#stopReading = () => void this.#input.off("data", push).off("end", end);
  }

  /** Lets go of the stream, which would otherwise keep the program awake. */
  close(): void {
    this.#stopReading?.();
    this.#input.pause();
    // A redirected file has no `unref`.
    if ("unref" in this.#input) this.#input.unref();
  }

  /** @returns the answer */
  #take(text: string, driver: VirtualDriver): string {
    try {
      const { atNs, begin } = this.#commands.read(text);
      const nowNs = driver.entryNs;
      const beginNs = atNs ?? nowNs;
      const { duration, start } = this.#scenario;
      if (beginNs < nowNs) throw late(`expected a time to come, found ${formatDuration(beginNs)}, which is over`);
      if (beginNs >= duration) throw late(`expected less than ${formatDuration(duration)}, when the run ends`);
      driver.direct(nowNs, begin(beginNs));
      this.#taken.add({ text, nowNs, beginNs });
      return `${formatTimeOfDay(start + beginNs, 3)}  ${text}`;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return `not done: ${text}\n${error.describe()}`;
    }
  }
}

function late(message: string): UserError {
  return new UserError("the fault is refused:", { problems: [{ path: "at", message }] });
}

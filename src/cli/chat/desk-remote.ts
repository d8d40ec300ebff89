import { fullName } from "../../agents/market-name.ts";
import { UserError } from "../../core/errors.ts";
import { shellQuoted } from "../../core/shell-quote.ts";
import type { ControlAnswer, ControlRequest } from "../../live/control/control-requests.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import type { HoldingStatus } from "../../live/desk/holdings-status.ts";
import { KillLatch } from "../../live/desk/kill-latch.ts";
import { readExchangeWait } from "../../live/exchange-link/exchange-wait.ts";
import { haltText } from "../operate/halt-text.ts";
import { isLong, marketOf, positionsOf } from "./chat-status.ts";

const PATIENCE_MS = 3_000;
const EVERYTHING = { scope: "portfolio", name: "portfolio" } as const;
const SILENT = "The desk does not answer.";

/** All that a chat can ask of a desk. None of it can add to a position, or release a kill. */
type Allowed =
  | Extract<ControlRequest, { ask: "status" | "close" }>
  | (Extract<ControlRequest, { ask: "kill" }> & { readonly grade: "reduceOnly" | "flatten" });

/** Works the controls of `tradeswarm kill` and of the dashboard for a chat. Each action returns its answer, in paragraphs. */
export class DeskRemote {
  readonly folder: DeskFolder;
  readonly howToResume: string;
  readonly #by: string;

  /** @param by whom the desk names as the author of a kill */
  constructor(folder: DeskFolder, by: string) {
    this.folder = folder;
    this.#by = by;
    this.howToResume = `To trade again, use the dashboard or tradeswarm resume --desk ${shellQuoted(folder.path)}`;
  }

  /** What to say of a desk that does not answer. */
  get silence(): string {
    const wait = readExchangeWait(this.folder);
    return wait === undefined ? SILENT : `The desk ${wait}${wait.endsWith(".") ? "" : "."}`;
  }

  /** @returns undefined if the desk does not answer */
  async status(): Promise<DeskStatus | undefined> {
    const answer = await this.#ask({ ask: "status" });
    return answer !== undefined && "status" in answer ? answer.status : undefined;
  }

  async pause(): Promise<string[]> {
    const kill = { ...EVERYTHING, grade: "reduceOnly", by: this.#by } as const;
    const { kills = [] } = (await this.status()) ?? {};
    const grades = kills.filter(({ scope }) => scope === kill.scope).map(({ grade }) => grade);
    if (grades.includes("flatten")) return [`A flatten has stopped the desk already. ${this.howToResume}`];
    if (grades.includes("reduceOnly")) return [`The desk is paused already. ${this.howToResume}`];
    const answer = await this.#ask({ ask: "kill", ...kill });
    if (answer !== undefined && "problem" in answer) return [`NOT PAUSED: ${answer.problem}`];
    const isHalted = kills.some(({ grade }) => grade === "halt");
    const exits = isHalted ? "The halt that was there before still holds." : "Exits and hedges go on.";
    if (answer !== undefined) return [`Paused: no position is opened or added to. ${exits} ${this.howToResume}`];
    try {
      new KillLatch(this.folder).engage({ ...kill, at: new Date().toISOString() });
      return [`${SILENT} The pause is written down, and holds as soon as the desk is back.`];
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return [`NOT PAUSED. ${SILENT} ${error.message}`];
    }
  }

  /** Closes those of the positions that are still open on the same side. */
  async close(confirmed: readonly HoldingStatus[]): Promise<string[]> {
    const status = await this.status();
    if (status === undefined) return [`NOT CLOSED. ${SILENT} /flatten also works without it.`];
    const lines: string[] = [];
    let isClosing = false;
    for (const position of confirmed) {
      const name = `${fullName(position)} of ${position.member ?? position.agent}`;
      const now = positionsOf(status).find((each) => isSamePosition(each, position));
      if (now === undefined) {
        lines.push(`${name} has been closed meanwhile.`);
        continue;
      }
      const answer = await this.#ask({ ask: "close", agent: now.agent, market: marketOf(now, status) });
      if (answer === undefined) return [...lines, `${SILENT} ${name} and any further position may STILL BE OPEN.`];
      lines.push("problem" in answer ? `${name} is NOT CLOSED: ${answer.problem}` : `Closing ${now.qty} ${name}.`);
      isClosing ||= "status" in answer;
    }
    const mayEnter = isClosing && status.kills.every(({ scope }) => scope !== "portfolio");
    return mayEnter ? [...lines, "The strategy may enter again, unless you send /pause."] : lines;
  }

  /** Like `tradeswarm kill --grade flatten`, it goes to the venues itself if the desk does not answer. */
  async flatten(): Promise<string[]> {
    const answer = await this.#ask({ ask: "kill", ...EVERYTHING, grade: "flatten", by: this.#by });
    if (answer !== undefined && "problem" in answer) return [`NOT FLATTENED: ${answer.problem}`];
    if (answer !== undefined)
      return [`Flattening: orders are canceled, and positions closed. /status shows what is left. ${this.howToResume}`];
    const { haltFromOutside } = await import("../../live/halt/halt-from-outside.ts");
    const halt = await haltFromOutside(this.folder, this.#by, undefined, { grade: "flatten" });
    return [`${SILENT} The flatten went straight to its venues.`, ...haltText(halt).split("\n")];
  }

  async #ask(request: Allowed): Promise<ControlAnswer | undefined> {
    const answer = await requestDesk(this.folder, request, { patienceMs: PATIENCE_MS }).catch(() => undefined);
    return typeof answer === "string" ? undefined : answer;
  }
}

function isSamePosition(a: HoldingStatus, b: HoldingStatus): boolean {
  return a.agent === b.agent && fullName(a) === fullName(b) && isLong(a) === isLong(b);
}

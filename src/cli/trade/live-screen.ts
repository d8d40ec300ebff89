import { decimalsToShow, grouped } from "../../core/grouped.ts";
import type { PaperDesk, Quiet } from "../../live/paper/paper-trading.ts";
import { isPaused, statusText } from "../operate/status-text.ts";
import { styled } from "../shell/terminal.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { marketName } from "../../agents/market-name.ts";

/**
 * A screen of its own, so that what was on the terminal before is there again afterwards. Long lines are cut off: one that
 * went on in the next row would push the head out.
 */
const ENTER = "\u001B[?1049h\u001B[?25l\u001B[?7l";
const LEAVE = "\u001B[?7h\u001B[?25h\u001B[?1049l";
const HOME = "\u001B[H";
const CLEAR_LINE = "\u001B[K";
const CLEAR_BELOW = "\u001B[J";
/** Messages that are kept, and how many stand on the screen: no more than a quarter of it. */
const MESSAGES_MAX = 200;
const MESSAGES_SHOWN = 8;
/** Without a terminal, a line about each desk this often. */
const LINE_MS = 5_000;
const QUIET_TEXTS: Readonly<Record<Quiet, string>> = {
  starts: "starts",
  ends: "ends",
  absent: "is not up",
  hangs: "does not answer",
};

export interface LiveScreenOptions {
  /** Further lines stand below it. */
  readonly title: string;
  /** Shown in place of the only desk's name. */
  readonly deskTitle?: string | undefined;
  readonly isQuiet: boolean;
  readonly stream?: Pick<NodeJS.WriteStream, "isTTY" | "write"> & { readonly rows?: number };
  readonly nowMs?: () => number;
}

/** Shows desks while they trade: a picture that renews itself on a terminal, lines elsewhere, nothing when quiet. */
export class LiveScreen {
  readonly #options: LiveScreenOptions;
  readonly #stream: NonNullable<LiveScreenOptions["stream"]>;
  readonly #nowMs: () => number;
  readonly #messages: string[] = [];
  #isOpen = false;
  #lineMs = -Infinity;

  constructor(options: LiveScreenOptions) {
    this.#options = options;
    this.#stream = options.stream ?? process.stderr;
    this.#nowMs = options.nowMs ?? (() => performance.now());
  }

  /** Whether `show` would write anything now. Asking a desk for its status takes its time. */
  get isDue(): boolean {
    return !this.#options.isQuiet && (this.#stream.isTTY || this.#nowMs() - this.#lineMs >= LINE_MS);
  }

  /** A message of one of the processes. */
  log(text: string): void {
    this.#messages.push(text);
    if (this.#messages.length > MESSAGES_MAX) this.#messages.shift();
    // Not even --quiet hides why a desk does not start.
    if (this.#options.isQuiet ? /^[^:]+: error: /.test(text) : !this.#stream.isTTY) this.#stream.write(`${text}\n`);
  }

  show(desks: readonly PaperDesk[]): void {
    if (!this.isDue) return;
    if (!this.#stream.isTTY) {
      this.#showLines(desks);
      return;
    }
    if (!this.#isOpen) this.#stream.write(ENTER);
    this.#isOpen = true;
    const pictures = desks.map(({ name, status }) =>
      typeof status === "string"
        ? `${styled("bold", `Desk ${this.#options.deskTitle ?? name}`)}  ${styled("yellow", QUIET_TEXTS[status])}`
        : statusText(status),
    );
    const [title, ...terms] = this.#options.title.split("\n");
    const head = [
      `${styled("bold", title)}  ${styled("dim", "Ctrl-C cancels working orders and ends")}`,
      ...terms,
    ].join("\n");
    const { rows = Infinity } = this.#stream;
    const messages = this.#messages.slice(-Math.min(MESSAGES_SHOWN, Math.ceil(rows / 4)));
    const lines = [head, "", ...(pictures.length === 0 ? ["the market opens …"] : pictures)].join("\n").split("\n");
    // Always show the processes' messages: the status screen cannot report on a dead process.
    const room = Math.max(0, rows - messages.length - 2);
    const shown = [...lines.slice(0, room), "", ...messages.map((text) => styled("dim", text))];
    this.#stream.write(`${HOME}${shown.map((line) => `${line}${CLEAR_LINE}\n`).join("")}${CLEAR_BELOW}`);
  }

  /** Gives the terminal back, and leaves there the latest messages. */
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#stream.write(`${LEAVE}${this.#messages.slice(-MESSAGES_SHOWN).join("\n")}\n`);
  }

  #showLines(desks: readonly PaperDesk[]): void {
    if (desks.length === 0) return;
    this.#lineMs = this.#nowMs();
    for (const { name, status } of desks) {
      const text =
        typeof status === "string"
          ? QUIET_TEXTS[status]
          : `${moneyText(status.profit)} ${status.asset}, ${status.orders.working + (status.orders.stops ?? 0)} orders working${heldText(status)}${stoppageText(status)}`;
      this.#stream.write(`  ${this.#options.deskTitle ?? name}: ${text}\n`);
    }
  }
}

function stoppageText({ kills, blocks, strategies }: DeskStatus): string {
  if (kills.length > 0) return isPaused(kills) ? ", PAUSED" : ", STOPPED";
  const block = blocks.find(({ name, waitsFor }) => waitsFor === "person" && name !== "switchedOff");
  if (block !== undefined) return `, HELD BACK (${block.name})`;
  const off = strategies.filter(({ state }) => state !== "enabled");
  if (off.length > 3) return `, ${off.length} of ${strategies.length} strategies in shadow or disabled`;
  return off.map(({ name, state }) => `, ${name} ${state === "shadow" ? "in shadow" : state}`).join("");
}

function heldText({ holdings, positions }: DeskStatus): string {
  if (holdings.length > 3) return `, holds ${holdings.length} positions`;
  return holdings.map((held) => `, holds ${held.qty} ${marketName(held, positions)}`).join("");
}

function moneyText(exact: string): string {
  const amount = Number(exact);
  return grouped(amount.toFixed(decimalsToShow(amount)));
}

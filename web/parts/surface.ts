import { cssToken, sizedContext, traceTriangle } from "./drawing.ts";

const FONTS = {
  text: '12px "Inter Variable", sans-serif',
  strong: '640 12px "Inter Variable", sans-serif',
  figures: '12px "Inter Figures", sans-serif',
  small: '11px "Inter Figures", sans-serif',
  large: '640 16px "Inter Figures", sans-serif',
};
const TOKENS = { buy: "gain", sell: "loss", text: "text", muted: "text-2", faint: "text-3", warning: "warning" };
/** As in a table: the padding of a cell, and that at the panel's edge. */
const PADDING_PX = 5;
const MARGIN_PX = 12;
/** From the middle of a line down to its baseline. */
const BASELINE_PX = 4;
const CHARACTER_PX = 6;
const ARROW_PX = 4;

/** How a text is written. Pens are compared by identity. */
export interface Pen {
  readonly font: keyof typeof FONTS;
  readonly colour: keyof typeof TOKENS;
  /** Puts an arrow before a right-aligned text: 1 for up, -1 for down. */
  readonly arrow?: 1 | -1;
}

type PenName = "text" | "strong" | "buy" | "sell" | "warning" | "figures" | "muted" | "small" | "large";

export const PENS: Readonly<Record<PenName, Pen>> = {
  text: { font: "text", colour: "text" },
  strong: { font: "strong", colour: "text" },
  buy: { font: "text", colour: "buy" },
  sell: { font: "text", colour: "sell" },
  warning: { font: "text", colour: "warning" },
  figures: { font: "figures", colour: "text" },
  muted: { font: "figures", colour: "muted" },
  small: { font: "small", colour: "faint" },
  large: { font: "large", colour: "text" },
};

/** For the same text outside a canvas. */
export function styleOf({ font, colour }: Pen, linePx: number): { font: string; color: string } {
  return { font: FONTS[font].replace("px", `px/${linePx}px`), color: `var(--${TOKENS[colour]})` };
}

/** A column of cells. */
export interface Place {
  /** As shares of the width. */
  readonly from: number;
  readonly to: number;
  readonly align: "left" | "right" | "center";
}

/** Cells must not overlap. Words are shortened to fit, and figures are squeezed. */
export interface Cell {
  readonly place: Place;
  readonly y: number;
  readonly height: number;
  readonly text: string;
  readonly pen: Pen;
  /** Of a bar behind the text, as a share of the cell. */
  readonly bar?: number;
}

export const ACROSS: Place = { from: 0, to: 1, align: "center" };
const RULE: Place = { ...ACROSS };

/** A line across the canvas. */
export function rule(y: number): Cell {
  return { place: RULE, y, height: 1, text: "", pen: PENS.text };
}

/** Keeps cells on a canvas of one size and theme, and paints only those that changed: shaping text is the dear part. */
export class Surface {
  readonly #context: CanvasRenderingContext2D;
  readonly #width: number;
  readonly #colours = new Map(Object.entries(TOKENS).map(([name, token]) => [name, cssToken(token)]));
  readonly #ground = cssToken("panel");
  readonly #bar = cssToken("market-soft");
  readonly #line = cssToken("line");
  readonly #scale = devicePixelRatio;
  #shown: readonly Cell[] = [];
  #font: Pen["font"] | undefined;

  constructor(canvas: HTMLCanvasElement) {
    this.#width = canvas.clientWidth;
    // The browser need neither blend an opaque canvas nor draw what is behind it.
    this.#context = sizedContext(canvas, { width: this.#width, height: canvas.clientHeight, alpha: false });
    this.#context.fillStyle = this.#ground;
    this.#context.fillRect(0, 0, this.#width + 1, canvas.clientHeight + 1);
  }

  /** Each cell is compared with the one that had its index. */
  show(cells: readonly Cell[]): void {
    const shown = this.#shown;
    this.#context.fillStyle = this.#ground;
    for (let at = 0; at < shown.length; at++)
      if (!isSame(shown[at], cells[at])) this.#context.fillRect(...this.#boxOf(shown[at]));
    for (let at = 0; at < cells.length; at++) if (!isSame(cells[at], shown[at])) this.#paint(cells[at]);
    this.#shown = cells;
  }

  /** On whole pixels of the screen, or clearing it would leave a trace. */
  #boxOf({ place: { from, to }, y, height }: Cell): [x: number, y: number, width: number, height: number] {
    const snap = (px: number): number => Math.round(px * this.#scale) / this.#scale;
    const [left, top] = [snap(from * this.#width), snap(y)];
    return [left, top, snap(to * this.#width) - left, snap(y + height) - top];
  }

  #paint(cell: Cell): void {
    const context = this.#context;
    const { place, y, height, text, pen, bar } = cell;
    if (place === RULE) {
      context.fillStyle = this.#line;
      return context.fillRect(...this.#boxOf(cell));
    }
    let left = Math.round(Math.max(MARGIN_PX, place.from * this.#width + PADDING_PX));
    const right = Math.round(Math.min(this.#width - MARGIN_PX, place.to * this.#width - PADDING_PX));
    if (bar !== undefined) {
      context.fillStyle = this.#bar;
      context.fillRect(left, y + 1, Math.round(bar * (right - left)), height - 2);
      left += PADDING_PX;
    }
    if (text === "") return;
    if (pen.font !== this.#font) context.font = FONTS[(this.#font = pen.font)];
    context.fillStyle = this.#colours.get(pen.colour) as string;
    context.textAlign = place.align;
    const room = right - left - (pen.arrow === undefined ? 0 : 3 * ARROW_PX);
    const fitted =
      pen.font === "text" || pen.font === "strong" ? shortened(text, Math.ceil(room / CHARACTER_PX)) : text;
    const x = place.align === "left" ? left : place.align === "right" ? right : (left + right) / 2;
    context.fillText(fitted, x, y + height / 2 + BASELINE_PX, room);
    if (pen.arrow === undefined) return;
    const arrowX = right - Math.min(room, context.measureText(text).width) - 2 * ARROW_PX;
    traceTriangle(context, { x: arrowX, y: y + height / 2 - pen.arrow * ARROW_PX }, pen.arrow * ARROW_PX);
    context.fill();
  }
}

function isSame(a: Cell, b: Cell | undefined): boolean {
  return a.text === b?.text && a.pen === b.pen && a.bar === b.bar && a.y === b.y && a.place === b.place;
}

function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text;
}

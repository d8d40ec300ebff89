import { Side } from "../../../model/side.ts";

export const RecordType = {
  trade: 0,
  mbp1: 1,
  mbp10: 10,
  definition: 19,
  error: 21,
  symbolMapping: 22,
  system: 23,
  mbo: 160,
} as const;

export const RecordFlag = { maybeBadBook: 4, snapshot: 32, topOfBook: 64, lastOfEvent: 128 } as const;

/** Prices are whole numbers of this part of a point. */
export const PRICE_SCALE = 1e9;

const Type = { ...RecordType };
const WORD = 2 ** 32;
const HEADER_BYTES = 16;
const LEVELS_AT = 48;
const LEVEL_BYTES = 32;

/** A view of one record of Databento's binary encoding. The decoder moves it on to the next. Layouts: github.com/databento/dbn */
export class DbnRecord {
  view: DataView = new DataView(new ArrayBuffer(0));
  at = 0;
  type = 0;
  version = 0;
  /** Its place in the stream, from 1. */
  number = 0;

  /** How long a record of its type must be. A gateway may append the time of sending. */
  get bytesMin(): number {
    const { type, version } = this;
    if (type === Type.mbo || this.isBar) return 56;
    if (this.hasPrices) return LEVELS_AT + this.depth * LEVEL_BYTES;
    if (type === Type.definition) return [360, 400, 520][version - 1];
    if (type === Type.symbolMapping) return version === 1 ? 80 : 176;
    if (type === Type.error || type === Type.system) return version === 1 ? 80 : 320;
    return HEADER_BYTES;
  }

  get isBar(): boolean {
    return (this.type >= 32 && this.type <= 36) || this.type === 17;
  }

  /** The levels that it shows of each side. Types from 177 on are sampled or consolidated quotes. */
  get depth(): number {
    const { type } = this;
    return type === Type.mbp10 ? 10 : Number(type === Type.mbp1 || type === 177 || (type >= 192 && type <= 197));
  }

  get hasPrices(): boolean {
    return this.type === Type.mbo || this.type === Type.trade || this.depth > 0 || this.isBar;
  }

  get publisher(): number {
    return this.view.getUint16(this.at + 2, true);
  }

  get instrumentId(): number {
    return this.u32(4);
  }

  /** When Databento received it, or when a bar opens. Files are sorted, and bars are cut, by this time. */
  get timeMs(): number {
    return this.msAt(this.timeAt());
  }

  /** Nanoseconds beyond `timeMs`. */
  get nanos(): number {
    return this.restAt(this.timeAt()) % 1e6;
  }

  /** Add, Cancel, Modify, cleaR, Trade, Fill or None. */
  get action(): string {
    return String.fromCodePoint(this.u8(this.type === Type.mbo ? 38 : 28));
  }

  /** Of the order, or of a trade's aggressor. */
  get side(): Side | undefined {
    const letter = String.fromCodePoint(this.u8(this.type === Type.mbo ? 39 : 29));
    return letter === "B" ? Side.buy : letter === "A" ? Side.sell : undefined;
  }

  get price(): number {
    return this.i64(this.type === Type.mbo ? 24 : 16);
  }

  get size(): number {
    return this.u32(this.type === Type.mbo ? 32 : 24);
  }

  get flags(): number {
    return this.u8(this.type === Type.mbo ? 36 : 30);
  }

  get sequence(): number {
    return this.u32(this.type === Type.mbo ? 52 : 44);
  }

  get orderId(): number {
    return this.i64(16);
  }

  /** Open, high, low, close and volume, by their index. */
  barField(index: number): number {
    return this.i64(16 + 8 * index);
  }

  levelPrice(side: Side, level: number): number {
    return this.i64(LEVELS_AT + level * LEVEL_BYTES + 8 * side);
  }

  levelSize(side: Side, level: number): number {
    return this.u32(LEVELS_AT + level * LEVEL_BYTES + 16 + 4 * side);
  }

  /** Of a symbol mapping: the exchange's own symbol. */
  get mappedSymbol(): string {
    return this.version === 1 ? this.text(38, 22) : this.text(89, 71);
  }

  /** Of an error or a system message. Version 1 has no codes. */
  get message(): { readonly text: string; readonly code?: number } {
    if (this.version === 1) return { text: this.text(16, 64) };
    return { text: this.text(16, 302), code: this.u8(this.type === Type.error ? 318 : 319) };
  }

  u8(offset: number): number {
    return this.view.getUint8(this.at + offset);
  }

  u32(offset: number): number {
    return this.view.getUint32(this.at + offset, true);
  }

  /** NaN unless a number holds it exactly. That includes the largest value, which stands for none. */
  i64(offset: number): number {
    const value = (this.u32(offset + 4) | 0) * WORD + this.u32(offset);
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : NaN;
  }

  /** Unix nanoseconds as whole milliseconds; NaN for none. */
  msAt(offset: number): number {
    const high = this.u32(offset + 4);
    return high >= WORD / 2 ? NaN : high * 4294 + Math.floor(this.restAt(offset) / 1e6);
  }

  text(offset: number, length: number): string {
    return paddedText(Buffer.from(this.view.buffer, this.view.byteOffset + this.at + offset, length));
  }

  /** 2^32 ns are 4,294 ms and 967,296 ns, which keeps all parts of a time exact without a BigInt. */
  private restAt(offset: number): number {
    return this.u32(offset + 4) * 967_296 + this.u32(offset);
  }

  private timeAt(): number {
    return this.type === Type.mbo ? 40 : this.isBar ? 8 : 32;
  }
}

/** The ASCII before the first zero. */
export function paddedText(bytes: Buffer): string {
  const end = bytes.indexOf(0);
  return bytes.toString("latin1", 0, end < 0 ? bytes.length : end).replaceAll(/[^ -~]/g, "?");
}

/** A scaled price as the shortest decimal. */
export function priceText(price: number): string {
  const digits = String(Math.abs(price)).padStart(10, "0");
  return `${price < 0 ? "-" : ""}${digits.slice(0, -9)}.${digits.slice(-9)}`.replace(/\.?0*$/, "");
}

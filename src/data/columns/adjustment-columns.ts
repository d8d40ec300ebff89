import { ROW_SLOTS } from "../series/row-spool.ts";

/** While a row is read, these follow its split and its dividend. */
export const AdjustmentSlot = { previous: ROW_SLOTS + 2, change: ROW_SLOTS + 3, factor: ROW_SLOTS + 4 } as const;
export type AdjustmentRole = keyof typeof AdjustmentSlot;
const ROLES = Object.keys(AdjustmentSlot) as AdjustmentRole[];

/** China's vendors compute a day's change in per cent from the restated close. */
const PERCENT = /^(?:pctchg|涨跌幅%?|漲跌幅%?)$/;

/** The most trusted first. A name only makes a candidate: the prices decide what the column means. */
const NAMES: Readonly<Record<AdjustmentRole, readonly RegExp[]>> = {
  previous: [
    /^(?:sdq)?(?:pre|prev|previous|prior|yesterday)clos(?:e|ing)(?:price)?$/,
    /^(?:[前昨]日?收[盘盤]?[价價]?元?|prvsclsgpric|lclose|ref(?:erence)?price|기준가|基準値段)$/,
  ],
  change: [/^(?:涨跌额元?|漲跌額|change)$/, PERCENT],
  factor: [
    /^(?:ac)?cum(?:ulative)?(?:adj(?:ust(?:ment)?)?|price)?factor$|^(?:excumfactor|累[计积]复权因子)$/,
    /^(?:sdq|price|back|fore)?adj(?:ust(?:ment|ed)?)?factor$|^(?:[前后]?复权因子|調整係数)$/,
    /^(?:cfacpr|dlycumfacpr|ajexdi|(?:[hq]fq|ex|price)?factor)$/,
  ],
};

/** Adds the columns that tell of splits and dividends indirectly, unless the user has named them. */
export function findAdjustmentColumns(at: Record<AdjustmentRole, number>, names: readonly string[]): void {
  const taken = new Set(Object.values(at));
  const keys = names.map((name, i) => (taken.has(i) ? "" : keyOf(name)));
  for (const role of ROLES) {
    if (at[role] >= 0 || (role === "change" && at.previous >= 0)) continue;
    at[role] = NAMES[role].map((name) => keys.findIndex((key) => name.test(key))).find((i) => i >= 0) ?? -1;
  }
}

/** The numbers of one such column by line, so that they follow their rows through sorting and joining. */
export class AdjustmentColumn {
  readonly role: AdjustmentRole;
  readonly name: string;
  readonly at: number;
  readonly slot: number;
  readonly #isPercent: boolean;
  #values = new Float64Array(0);

  constructor(role: AdjustmentRole, at: number, name: string) {
    this.role = role;
    this.at = at;
    this.name = name;
    this.slot = AdjustmentSlot[role];
    this.#isPercent = PERCENT.test(keyOf(name));
  }

  set(line: number, value: number): void {
    if (line >= this.#values.length) {
      const larger = new Float64Array(2 * line + 16).fill(NaN);
      larger.set(this.#values);
      this.#values = larger;
    }
    this.#values[line] = value;
  }

  /** The previous close that a change leads back to. */
  before(close: number, line: number): number {
    return this.#isPercent ? close / (1 + this.get(line) / 100) : close - this.get(line);
  }

  get(line: number): number {
    return line < this.#values.length ? this.#values[line] : NaN;
  }
}

export function adjustmentColumnsOf(
  at: Readonly<Record<AdjustmentRole, number>>,
  names: readonly string[],
): AdjustmentColumn[] {
  return ROLES.filter((role) => at[role] >= 0).map(
    (role) => new AdjustmentColumn(role, at[role], names.at(at[role]) ?? role),
  );
}

function keyOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^\p{L}\d%]/gu, "");
}

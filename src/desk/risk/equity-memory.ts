import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { EquityPoint, EquityWatch } from "./equity-watch.ts";
import type { EquityMark, LastPrice, RiskEntry } from "../model/entries/risk-entry.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { Scopes } from "./scope.ts";

/** Journals each valuation with the baselines for loss and drawdown, so that a restart cannot reset them. */
export class EquityMemory implements DeskObserver, DurableStage {
  readonly #desk: RiskDesk;
  readonly #equity: EquityWatch;
  readonly #scopes: Scopes;
  readonly #write: (entry: RiskEntry) => number;
  /** By scope: the last point written. */
  readonly #written: EquityPoint[];
  #writtenPrices: readonly LastPrice[] = [];
  #isOfOtherAssets = false;

  /** @param write appends to the journal */
  constructor(desk: RiskDesk, write: (entry: RiskEntry) => number) {
    const { equity, scopes } = desk;
    this.#desk = desk;
    this.#equity = equity;
    this.#scopes = scopes;
    this.#write = write;
    this.#written = equity.points().map(() => NOTHING);
  }

  /** In one commit with the new balance, or a crash would turn a withdrawal into a loss. */
  onMoved(): void {
    this.onValued();
  }

  onValued(): void {
    if (this.#equity.isOfOtherAssets) return;
    const marks: EquityMark[] = [];
    for (const [scope, point] of this.#equity.points().entries()) {
      const { equity, dayStart, peak } = this.#written[scope];
      if (point.equity === equity && point.dayStart === dayStart && point.peak === peak) continue;
      this.#written[scope] = point;
      marks.push(this.#markOf(scope, point));
    }
    if (marks.length === 0 && !this.#isOfOtherAssets) return;
    this.#writtenPrices = pricesOfHoldings(this.#desk);
    this.#write(this.#entryOf(marks));
    this.#isOfOtherAssets = false;
  }

  follow(entry: DeskEntry, atNs: Nanos): void {
    if (entry.kind !== "equityMarked") return;
    this.#equity.valuedNs = atNs;
    this.#isOfOtherAssets = this.#equity.isOfOtherAssets = entry.isOfOtherAssets === true;
    this.#writtenPrices = entry.lastPrices ?? [];
    for (const { market, priceTicks } of this.#writtenPrices) this.#desk.lastPrices[market] = priceTicks;
    for (const [kind, name, equity, dayStart, peak] of entry.marks) {
      const scope = this.#scopes.find(kind, name);
      if (scope === undefined) continue;
      this.#written[scope.number] = { equity, dayStart, peak };
      this.#equity.restore(scope.number, this.#written[scope.number]);
    }
  }

  remembered(): readonly RiskEntry[] {
    const marks = this.#written.map((point, scope) => this.#markOf(scope, point));
    return this.#written.every((point) => point === NOTHING)
      ? []
      : [{ ...this.#entryOf(marks), ...(this.#isOfOtherAssets && { isOfOtherAssets: true }) }];
  }

  #entryOf(marks: readonly EquityMark[]): Extract<RiskEntry, { kind: "equityMarked" }> {
    return { kind: "equityMarked", marks, ...(this.#writtenPrices.length > 0 && { lastPrices: this.#writtenPrices }) };
  }

  #markOf(scope: number, { equity, dayStart, peak }: EquityPoint): EquityMark {
    const { kind, name } = this.#scopes.all[scope];
    return [kind, name, equity, dayStart, peak];
  }
}

function pricesOfHoldings({ lastPrices, exposure, roster }: RiskDesk): LastPrice[] {
  const prices: LastPrice[] = [];
  for (const [market, priceTicks] of lastPrices.entries())
    if (priceTicks > 0 && roster.agents.some((_, agent) => exposure.held(agent, market) !== 0))
      prices.push({ market, priceTicks });
  return prices;
}

const NOTHING: EquityPoint = { equity: 0, dayStart: 0, peak: 0 };

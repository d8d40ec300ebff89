import { unitsText } from "../../core/units-text.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { StrategyEntry } from "../model/entries/strategy-entry.ts";
import type { AlertCause } from "../monitor/alert-book.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { StrategySwitches } from "./strategy-switches.ts";

/** Tells people of a strategy that its criteria have switched off. The alert lasts, through restarts, until it trades again. */
export class SwitchAlerts implements DeskObserver {
  readonly #desk: RiskDesk;
  readonly #switches: StrategySwitches;
  readonly #raise: (cause: AlertCause) => void;
  #hasRecalled = false;

  constructor(desk: RiskDesk, switches: StrategySwitches, raise: (cause: AlertCause) => void) {
    this.#desk = desk;
    this.#switches = switches;
    this.#raise = raise;
  }

  onValued(): void {
    if (!this.#hasRecalled) for (const entry of this.#switches.remembered()) this.onSwitched(entry);
    this.#hasRecalled = true;
  }

  onSwitched(entry: StrategyEntry): void {
    const { strategies, strategyOf, former } = this.#desk.roster;
    const strategy = strategies.indexOf(entry.strategy);
    const isRemoved = strategyOf.every((of, agent) => of !== strategy || former.has(agent));
    if (entry.reason === "requested" || isRemoved) return;
    this.#raise({
      name: "strategySwitched",
      subject: entry.strategy,
      member: entry.strategy,
      detail: `it is ${entry.to === "shadow" ? "in shadow" : "switched off"}: ${this.#findingText(entry)}`,
      isOver: () => this.#switches.stateOf(strategy) === "enabled",
      settleNs: 0,
    });
  }

  /** In the units in which criteria are set. */
  #findingText({ reason, found, limit }: StrategyEntry): string {
    const { code, decimals } = this.#desk.listing.assets.assets[this.#desk.valuation.reportingAsset];
    const text = (value: number): string =>
      reason === "loss"
        ? `${unitsText(BigInt(Math.round(value)), decimals)} ${code}`
        : `${Number((value / 1e4).toPrecision(4))}%`;
    return `${reason} ${text(found)}, limit ${text(limit)}`;
  }
}

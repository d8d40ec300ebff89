// Plays a hedged pair's life, and judges it by the two exchanges' own records.
import type { AgentFactory } from "../../../src/agents/port.ts";
import { Side } from "../../../src/model/side.ts";
import { LOTS, NOTIONAL_MIN, PERP, PairRig, SPOT } from "../../hedges/pair-rig.ts";
import { demand } from "../judge/evidence.ts";
import { type Failure, violationOf } from "../trial.ts";
import { NAMES, type PairAct, type PairCall, type PairCase, sizeOf } from "./random-pairs.ts";
import { FundingLedger } from "../funding-ledger.ts";

/** Longer than a start and the longest `within`. */
const ALERT_SECONDS = 25;
/** Long enough to learn of all fills and orders whose reports were lost. */
const SETTLE_SECONDS = 90;
/** These say why a pair is apart, or why the desk cannot know that it is. */
const EXCUSES = ["unhedged", "hedgeWaits", "orderUnknown", "venueSilent"];

export interface PairOutcome extends Failure<PairCase> {
  readonly fills: number;
  /** The steps after which both legs were held. */
  readonly hedgedSteps: number;
}

/** @param agent trades by itself, in place of the case's calls */
export async function tryPairCase(played: PairCase, agent?: AgentFactory): Promise<PairOutcome> {
  const trial = new PairTrial(played, agent);
  const violation = await violationOf(() => {
    for (const { acts } of played.steps) trial.step(acts);
    trial.leave();
  });
  const { rig, hedgedSteps } = trial;
  const said = rig.isRunning
    ? Array.from(rig.desk.monitor.alerts.active, ({ kind, detail }) => `${kind.name}: ${detail}`)
    : [];
  return { played, violation, said: [said], hedgedSteps, fills: rig.accounts.flatMap(({ fills }) => fills).length };
}

class PairTrial {
  readonly rig: PairRig;
  hedgedSteps = 0;
  readonly #lead: number;
  readonly #ledger: FundingLedger | undefined;

  constructor(played: PairCase, agent: AgentFactory | undefined) {
    const { lead, cash, limits, fundingSeed, contractsPerCoin, shownQty } = played;
    this.#lead = lead;
    this.rig = new PairRig({
      cash,
      limits,
      contractsPerCoin,
      ...(agent && { agent }),
      onStart: (self) => self.hedge(NAMES[lead], { in: NAMES[1 - lead], within: "5s", size: sizeOf(played) }),
    });
    if (shownQty !== undefined)
      for (const [venue, account] of this.rig.accounts.entries())
        account.shownLots = Math.round(shownQty * LOTS[venue]);
    this.#ledger =
      fundingSeed === undefined
        ? undefined
        : new FundingLedger(this.rig, { seed: fundingSeed, market: PERP, soleAgent: 1 });
  }

  step(acts: readonly PairAct[]): void {
    const { rig } = this;
    for (const act of acts) this.#act(act);
    if (!rig.isRunning) rig.start();
    rig.run(ALERT_SECONDS).plan(undefined);
    // Of a silent exchange the desk learns only when its regular look at the account goes unanswered.
    const isBlind = rig.faultsAt.some(({ losesAnswers }) => losesAnswers);
    const isExplained = (): boolean => this.#isBalanced || rig.alerts.some((name) => EXCUSES.includes(name));
    this.#within(isBlind ? 3 * SETTLE_SECONDS : 10, isExplained, "an alert says why the legs are apart");
    const isCalm = acts.every((act) => !("trouble" in act));
    if (isCalm) this.#within(SETTLE_SECONDS, () => this.#isBalanced, "a hedge works under every kill");

    rig
      .trouble(SPOT, "none")
      .trouble(PERP, "none")
      .kill("release")
      .run(isBlind ? SETTLE_SECONDS : 15);
    this.#within(SETTLE_SECONDS, () => this.#isBalanced, "the legs end equal");
    this.#judgeRecords();
    if (rig.holds.every((qty) => Math.abs(qty) > this.#leastQty)) this.hedgedSteps++;
  }

  leave(): void {
    const { rig } = this;
    demand(rig.standbyHash() === rig.desk.memory.hash(), "a standby has the same state", {});
    rig.kill("flatten");
    const isFlat = (): boolean => rig.holds[PERP] === 0 && rig.holds[SPOT] - this.#dustQty < this.#leastQty;
    this.#within(SETTLE_SECONDS, isFlat, "a flatten closes both legs");
    rig.run(this.#ledger?.stop() ?? 0);
    // Dust has gone to the house at an earlier price, and prices move by less than a tenth.
    this.#ledger?.check([1], (0.1 * this.#dustQty * rig.accounts[SPOT].bidTicks) / 100);
  }

  #within(seconds: number, isMet: () => boolean, rule: string): void {
    const { rig } = this;
    for (let waited = 0; waited < seconds && !isMet(); waited++) rig.run(1);
    demand(isMet(), rule, { holds: rig.holds, dust: this.#dustQty, rests: rig.rests, alerts: rig.alerts });
  }

  #judgeRecords(): void {
    const { accounts } = this.rig;
    const repeated = accounts.flatMap((account) => account.repeated);
    demand(repeated.length === 0, "no order is sent twice", { repeated });
    const stops = accounts.flatMap(({ arrivals }) => arrivals).filter(({ order }) => order.stop !== undefined);
    demand(stops.length === 0, "no stop rests at an exchange", { stops: stops.length });
    // Whatever has reduced the hedge, only new lots of the first leg may open it again. Each fill may leave a rounding, and coins pay a fee.
    const [lead, hedge] = [this.#lead, 1 - this.#lead].map((venue) => {
      const fills = accounts[venue].fills.filter(({ side }) => side === (venue === SPOT ? Side.buy : Side.sell));
      return fills.reduce((sum, { qtyLots }) => sum + qtyLots / LOTS[venue], 0);
    });
    const slack = 0.002 * lead + this.#leastQty + (accounts[this.#lead].fills.length + 1) / LOTS[PERP];
    demand(hedge <= lead + slack, "no lot is hedged twice", { lead, hedge });
  }

  get #isBalanced(): boolean {
    const [spot, perp] = this.rig.holds;
    return Math.abs(spot - this.#dustQty + perp) < this.#leastQty;
  }

  /** The larger of the two smallest orders, at the lowest limit that a hedge may have. */
  get #leastQty(): number {
    const lowestPrice = (0.99 * this.rig.accounts[PERP].bidTicks) / 100;
    return Math.ceil((NOTIONAL_MIN[PERP] / lowestPrice) * LOTS[PERP]) / LOTS[PERP];
  }

  /** Coins that were too few to sell, and that the desk has left to the account's owner with `dustLeft`. No sale leaves more than a smallest order. */
  get #dustQty(): number {
    const { desk, accounts } = this.rig;
    const sales = accounts[SPOT].fills.filter(({ side }) => side === Side.sell).length;
    const mostQty = ((sales + 1) * NOTIONAL_MIN[SPOT]) / (accounts[SPOT].bidTicks / 100);
    return Math.min(mostQty, Math.max(0, desk.path.portfolio.subAccounts[0].positions[SPOT].lots / LOTS[SPOT]));
  }

  #act(act: PairAct): void {
    const { rig } = this;
    if ("calls" in act) this.#call(act.calls);
    else if ("moveTo" in act) rig.price(act.moveTo, act.moveTo + act.basis);
    else if ("fill" in act) rig.fill(act.fill, this.#lead);
    else if ("trouble" in act) rig.trouble(act.at, act.trouble);
    else if ("waitMs" in act) rig.run(act.waitMs / 1_000);
    else if ("kill" in act) rig.kill(act.kill);
    else if ("liquidate" in act) this.#liquidate(act.liquidate);
    else if (act.desk === "crash") rig.crash();
    else if (!rig.isRunning) rig.start();
  }

  /** Returns right after the close at which they were made. */
  #call(calls: readonly PairCall[]): void {
    let isMade = false;
    this.rig.plan((agent) => {
      const untyped = agent as unknown as Record<string, (...given: unknown[]) => void>;
      for (const [method, ...given] of calls) untyped[method](...given);
      isMade = true;
    });
    for (let ms = 0; ms < 6_000; ms += 20) if (!isMade) this.rig.run(0.02);
  }

  #liquidate(share: number): void {
    const account = this.rig.accounts[PERP];
    const qtyLots = Math.round(share * Math.abs(account.lots));
    if (qtyLots === 0) return;
    // An exchange cancels a position's orders before it liquidates that.
    for (const order of account.open) account.cancel(order);
    account.closeByExchange("liquidation", { qtyLots });
  }
}

import type { Evidence } from "./judge/evidence.ts";
import { demand } from "./judge/evidence.ts";
import type { Call, Case, OwnerAct } from "./judge/steps.ts";
import { FIRST_PRICES, SYMBOLS, symbolsByDesk } from "./judge/steps.ts";
import type { Condition, Stage } from "./player.ts";
import { LASTING_MS, TROUBLE_MS } from "./player.ts";
import { SharedAccount } from "./shared-account.ts";
import { BAR_MS, SimulatedDesk, TICK_MS } from "./simulated-desk.ts";
import { BrokerAccount, TroubledAccount } from "./troubled-account.ts";

/** One desk, or two on one account, at a model of an exchange in simulated time. */
export class SimulatedStage implements Stage {
  readonly barMs = BAR_MS;
  readonly patienceMs = 75_000;
  readonly outageMs = LASTING_MS;
  readonly desks: readonly SimulatedDesk[];
  readonly #shared = new SharedAccount();
  readonly #lagsQuotes: boolean;

  constructor({
    venue,
    secondDesk,
    linksOrders = false,
    lagsQuotes = false,
    comparesProfits = false,
  }: Omit<Case, "steps">) {
    this.#lagsQuotes = lagsQuotes;
    const OwnAccount = venue === "broker" ? BrokerAccount : TroubledAccount;
    this.desks = symbolsByDesk(secondDesk).map(
      (symbols, desk) =>
        new SimulatedDesk({
          name: ["puppet", "second"][desk],
          symbols,
          keepsResults: comparesProfits,
          kind: venue === "spot" ? "spot" : "contract",
          openAccount: (...parts) =>
            secondDesk === undefined ? new OwnAccount(...parts) : this.#shared.open(desk, parts),
          pass: (ms) => this.pass(ms),
        }),
    );
    for (const symbol of SYMBOLS) this.move(symbol, FIRST_PRICES[symbol]);
    for (const desk of this.desks) desk.changeRules({ replacesStops: linksOrders, carriesStops: linksOrders }).start();
  }

  call(calls: readonly Call[], desk: number): void {
    this.desks[desk].turns.push(calls);
    this.nextClose();
  }

  nextClose(): void {
    const [{ views }] = this.desks;
    const seen = views.length;
    const haveAll = (): boolean =>
      views.length > seen && this.desks.every((desk) => desk.views.at(-1)?.closeMs === views.at(-1)?.closeMs);
    for (let ms = 0; ms < this.patienceMs && !haveAll(); ms += TICK_MS) this.pass(TICK_MS);
    demand(haveAll(), "the strategy gets its bars", { chat: this.desks.map(({ said }) => said.slice(-2)) });
  }

  pass(ms: number): void {
    for (let passedMs = 0; passedMs < ms; passedMs += TICK_MS) for (const desk of this.desks) desk.tick();
  }

  move(symbol: string, price: number): void {
    const market = SYMBOLS.indexOf(symbol);
    const bidTicks = Math.round(100 * price);
    for (const desk of this.#desksWith(symbol)) {
      // The rig repeats its quotes twice a second.
      if (this.#lagsQuotes) desk.accounts[market].move(bidTicks);
      else desk.move(bidTicks, market);
    }
  }

  setCondition(condition: Condition): void {
    for (const desk of this.desks) desk.setCondition(condition);
  }

  setListing(symbol: string, listing: "suspension" | "reopening"): void {
    for (const desk of this.#desksWith(symbol)) desk.setListing(SYMBOLS.indexOf(symbol), listing);
  }

  byOwner(act: OwnerAct): void {
    this.#shared.byOwner(act);
    const [verb, asset, amount] = act;
    if (verb === "transfer") for (const desk of this.desks) desk.listTransfer(asset, amount);
  }

  ownerStops(): number {
    return this.#shared.ownerStops;
  }

  crash(desk: number): void {
    this.desks[desk].crash();
  }

  start(desk: number): void {
    this.desks[desk].start();
  }

  stall(desk: number): void {
    this.desks[desk].haltByWatcher();
  }

  wake(desk: number): void {
    this.start(desk);
    // The halt rightly lasts a few seconds more, and an order with one attempt would be denied.
    this.pass(TROUBLE_MS);
  }

  boot(): void {
    for (const desk of this.desks) desk.start();
  }

  operate(command: "halt" | "flatten" | "resume", desk: number): void {
    this.desks[desk].kill(command === "resume" ? "release" : command).run(1);
  }

  look(desk: number): Evidence {
    return this.desks[desk].look();
  }

  close(): void {
    for (const desk of this.desks) desk.close();
  }

  #desksWith(symbol: string): SimulatedDesk[] {
    return this.desks.filter(({ symbols }) => symbols.includes(symbol));
  }
}

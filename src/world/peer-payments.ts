import type { Clearing, Delivery } from "../agents/peers/peer-port.ts";
import type { PeerBank } from "../agents/peers/peer-router.ts";
import type { Ledger } from "../market/ledger.ts";
import type { Listed } from "../model/listing.ts";

/** Moves cash and lots between agents that have accounts of their own. A desk's money moves only through its risk stage. */
export class PeerPayments implements PeerBank {
  onTransfer: Ledger["transfer"] | undefined;
  readonly #ledger: Ledger;
  readonly #holders = new Map<string, { readonly account: number; readonly listed: Listed }>();
  /** By delivery: how many more instructions its seller has given than its buyer. */
  readonly #unmatched = new Map<string, number>();
  readonly #receivedLots = new Map<string, number>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  admit(agent: string, account: number, listed: Listed): void {
    this.#holders.set(agent, { account, listed });
  }

  pay(from: string, to: string, tickLots: number): string | undefined {
    const [payer, payee] = [this.#holders.get(from), this.#holders.get(to)];
    if (payer === undefined || payee === undefined)
      return `${JSON.stringify(payer === undefined ? from : to)} is not an agent with an account of its own`;
    const { quoteAsset, tickLotUnits } = payer.listed;
    if (payee.listed.quoteAsset !== quoteAsset) return `${to} trades in another currency`;
    const ledger = this.#ledger;
    const cash = ledger.balance(payer.account, quoteAsset) - ledger.reserved(payer.account, quoteAsset);
    if (tickLots * tickLotUnits > cash) return `its free cash does not cover ${tickLots} ticks x lots for ${to}`;
    this.#transfer(payer.account, payee.account, quoteAsset, tickLots * tickLotUnits);
    return undefined;
  }

  clearingOf(agent: string, onRefused: (reason: string) => void): Clearing {
    return {
      receivedLots: () => this.#receivedLots.get(agent) ?? 0,
      instruct: (delivery) => {
        const key = JSON.stringify(delivery);
        const [before, step] = [this.#unmatched.get(key) ?? 0, agent === delivery.from ? 1 : -1];
        if (before + step === 0) this.#unmatched.delete(key);
        else this.#unmatched.set(key, before + step);
        const refusal = before * step < 0 ? this.#deliver(delivery) : undefined;
        if (refusal !== undefined) onRefused(refusal);
      },
    };
  }

  #transfer(from: number, to: number, asset: number, units: number): void {
    this.#ledger.transfer(from, to, asset, units);
    this.onTransfer?.(from, to, asset, units);
  }

  #deliver({ from, to, lots, priceTicks }: Delivery): string | undefined {
    const [seller, buyer] = [this.#holders.get(from), this.#holders.get(to)];
    if (seller === undefined || buyer === undefined) return `${from} or ${to} has no account of its own`;
    const { baseAsset, lotUnits } = seller.listed;
    if (buyer.listed.baseAsset !== baseAsset || buyer.listed.lotUnits !== lotUnits)
      return `${from} and ${to} trade different lots`;
    if (lots * lotUnits > this.#ledger.free(seller.account, baseAsset)) return `${from} cannot deliver ${lots} lots`;
    const refusal = this.pay(to, from, lots * priceTicks);
    if (refusal !== undefined) return `${to}: ${refusal}`;
    this.#transfer(seller.account, buyer.account, baseAsset, lots * lotUnits);
    this.#receivedLots.set(from, (this.#receivedLots.get(from) ?? 0) - lots);
    this.#receivedLots.set(to, (this.#receivedLots.get(to) ?? 0) + lots);
    return undefined;
  }
}

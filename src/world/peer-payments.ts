import type { PeerBank } from "../agents/swarm/peers/peer-router.ts";
import type { Ledger } from "../market/ledger.ts";
import type { Listed } from "../model/listing.ts";

/** Moves cash between agents that have accounts of their own. A desk's money moves only through its risk stage. */
export class PeerPayments implements PeerBank {
  readonly #ledger: Ledger;
  readonly #holders = new Map<string, { readonly account: number; readonly listed: Listed }>();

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
    ledger.transfer(payer.account, payee.account, quoteAsset, tickLots * tickLotUnits);
    return undefined;
  }
}

import type { StreamletOptions } from "../streamlet/options.ts";
import { statementOf } from "../streamlet/message.ts";
import { StreamletReplica } from "../streamlet/replica.ts";
import { DeviantReplica } from "./deviant-replica.ts";
import type { DoubleSpender } from "./lies.ts";
import { proposalMessage, signedProposal, signedVote } from "./lies.ts";

export interface EclipserOptions {
  /** The eclipsed replica. The network is responsible for isolating it. */
  readonly victim: number;
  readonly spender: DoubleSpender;
}

/**
 * A replica that shows its victim a false chain. It relays nothing; when it leads, the victim receives another block
 * than the others, which spends the liar's money, and the liar's vote for it. To everyone else it is honest. The victim
 * lacks two thirds of the votes for anything, so it makes nothing final, true or false; when it is reconnected it has
 * both blocks of each epoch, and with them the proof.
 */
export function eclipser(options: StreamletOptions, { victim, spender }: EclipserOptions): DeviantReplica {
  const honest = new StreamletReplica(options);
  return new DeviantReplica(honest, {
    send(context, to, message) {
      if (to !== victim) {
        context.send(to, message);
        return;
      }
      if (message.kind !== "proposal" || message.block.proposer !== context.self) return;
      const parent = honest.chain.tree.get(message.block.parent);
      if (parent === undefined) return;
      const [spend] = spender.spend(honest.chain.nextNoncesAbove(parent)(spender.account));
      const sent = signedProposal({ ...message.block, transactions: [spend] }, options.signer);
      context.send(victim, proposalMessage(sent));
      context.send(victim, signedVote(statementOf(sent), context.self, options.signer));
    },
  });
}

import { type Address, createPublicClient, custom, type EIP1193Parameters, isAddressEqual } from "viem";

import type { Token } from "../erc20.ts";
import { checkPolicy, refuse } from "../keys/policy.ts";
import type { RequestStatus } from "../transactions/sender.ts";
import type { Wallet } from "../wallet/wallet.ts";
import type { SwapChain } from "./swap-party.ts";

/** A wallet as a swap party's access to its chain, with its journal, policy, endpoints and rule of finality. */
export function swapChainOf({ address, settings, endpoints, sender }: Wallet): SwapChain {
  // A party only calls views and reads code. Both take a subject and a block tag.
  const request = async ({ method, params }: EIP1193Parameters): Promise<unknown> => {
    const [subject, tag] = params as [unknown, "latest" | "finalized"];
    const { head, finalNumber } = await sender.poll();
    const { hash: blockHash } = tag === "latest" ? head : await endpoints.header(finalNumber);
    return endpoints.agreed("the swap's lock", (client) =>
      client.transport.request({ method, params: [subject, { blockHash }] }),
    );
  };
  const tokenAt = (wanted: Address): Token =>
    settings.policy.tokens.find((token) => isAddressEqual(token.address, wanted)) ??
    refuse(`${wanted} is not among the tokens`);
  return {
    chainId: settings.chainId,
    client: createPublicClient({ transport: custom({ request }, { retryCount: 0 }), ccipRead: false }),
    submit: async ({ id, calls, change }) => {
      const token = tokenAt(change.token);
      // The journal sends an id only once, so a move that has failed needs a new one. The contract lets only one succeed.
      let attempt = 1;
      while (hasFailed(sender.status(`${id} ${attempt}`))) attempt++;
      await sender.submit({
        id: `${id} ${attempt}`,
        calls,
        changes: [{ token, holder: address, least: change.amount }],
      });
    },
    check: ({ token, account, calls }) => {
      tokenAt(token);
      if (!isAddressEqual(account, address)) refuse(`expected a swap of ${address}, found one of ${account}`);
      for (const call of calls) checkPolicy(settings.policy, address, { ...call, chainId: settings.chainId });
    },
  };
}

function hasFailed(status: RequestStatus | undefined): boolean {
  return status !== undefined && status.state !== "pending" && status.result !== "succeeded";
}

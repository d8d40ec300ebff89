import type { Address } from "viem";
import { isAddress, parseEther } from "viem";
import { UserError } from "../../core/errors.ts";
import { HASH_TIME_LOCK } from "../compiled/hash-time-lock.ts";
import { SETTLEMENT } from "../compiled/settlement.ts";
import { createLocalWallet } from "../wallet/create.ts";
import { walletFolder } from "../wallet/settings.ts";
import { LOCAL_CHAIN_ID } from "./anvil.ts";
import type { LocalMarket } from "./deploy-market.ts";
import { deployMarket } from "./deploy-market.ts";
import { devAccount } from "./dev-accounts.ts";
import { LocalChain } from "./local-chain.ts";

const ROLES = ["the settlement's owner", "the settlement's solver", "a trader", "a trader"];

export interface DevChainOptions {
  readonly port: number;
  readonly chainId: number;
  /** Further addresses that get ether and tokens. */
  readonly fund: readonly string[];
  /** The name of a wallet to write for this chain. */
  readonly wallet?: string | undefined;
}

export interface DevChain extends LocalMarket {
  readonly node: LocalChain;
  readonly url: string;
  readonly chainId: number;
  readonly settlement: Address;
  readonly hashTimeLock: Address;
  readonly accounts: readonly { readonly address: Address; readonly role: string }[];
}

/** Starts the chain of `tradeswarm chain up`. Its contracts have the same addresses every time. */
export async function startDevChain({ port, chainId, fund, wallet }: DevChainOptions): Promise<DevChain> {
  if (wallet !== undefined && chainId !== LOCAL_CHAIN_ID)
    throw new UserError(`--wallet uses a well-known key: expected --chain-id ${LOCAL_CHAIN_ID}, found ${chainId}`);
  const own = ROLES.map((role, index) => ({
    address: devAccount(index).address,
    role: `anvil's account ${index}, ${role}`,
  }));
  const funded = fund.map((address, index) => {
    // The text is not repeated, since it may be a key that was pasted by mistake.
    if (!isAddress(address))
      throw new UserError(`--fund, address ${index + 1}: expected 0x and 40 hex digits with a valid checksum`);
    return { address, role: "from --fund" };
  });
  const accounts = [...own, ...funded];
  // With a limit on past states, anvil does not spill them into the home directory.
  const node = await LocalChain.start({ port, chainId, flags: ["--prune-history=256"] });
  try {
    for (const { address } of funded) await node.control.setBalance({ address, value: parseEther("10000") });
    const market = await deployMarket(
      node,
      accounts.map(({ address }) => address),
    );
    // The first account's nonce depends on the number of holders.
    const deployer = devAccount(1);
    const settlement = await node.deploy(SETTLEMENT, [own[0].address, own[1].address], deployer);
    const hashTimeLock = await node.deploy(HASH_TIME_LOCK, [], deployer);
    if (wallet !== undefined) await createLocalWallet(walletFolder(wallet), node, market);
    return { node, url: node.url, chainId, ...market, settlement, hashTimeLock, accounts };
  } catch (error) {
    await node.stop();
    throw error;
  }
}

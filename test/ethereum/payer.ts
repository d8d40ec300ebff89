// The process that transaction-faults.chain.test.ts kills. Payment number n transfers n units.
import { setTimeout as sleep } from "node:timers/promises";
import { ChainError } from "../../src/chain/errors.ts";
import { readSettings } from "../../src/chain/wallet/settings.ts";
import { Wallet } from "../../src/chain/wallet/wallet.ts";

const [folder, first, last] = process.argv.slice(2);
const settings = readSettings(folder);
const {
  tokens: [token],
  receivers: [to],
} = settings.policy;

const wallet = await retrying(() => Wallet.open(settings, () => undefined));
for (let amount = BigInt(first); amount <= BigInt(last); amount++)
  await retrying(async () => {
    await wallet.sender.poll();
    await wallet.transfer({ id: String(amount), token, to, amount });
  });
await wallet.waitFor(last, "final");
await wallet.close();

async function retrying<T>(work: () => Promise<T>): Promise<T> {
  for (; ; await sleep(30)) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ChainError)) throw error;
    }
  }
}

// The process that transaction-faults.chain.test.ts kills. Payment number n transfers n units.
import { setTimeout as sleep } from "node:timers/promises";
import { transferCall } from "../../src/chain/erc20.ts";
import { ChainError } from "../../src/chain/errors.ts";
import { readSettings } from "../../src/chain/wallet/settings.ts";
import { Wallet } from "../../src/chain/wallet/wallet.ts";

const [folder, first, last, batch] = process.argv.slice(2);
const settings = readSettings(folder);
const {
  tokens: [token],
  receivers: [to],
} = settings.policy;

const wallet = await retrying(() => Wallet.open(settings, () => undefined));
const { sender, address: holder } = wallet;
for (let start = Number(first); start <= Number(last); start += Number(batch)) {
  const amounts = Array.from({ length: Number(batch) }, (_, index) => start + index);
  const calls = amounts.map((amount) => transferCall(token, to, BigInt(amount)));
  const changes = [{ token, holder, least: -BigInt(amounts.reduce((a, b) => a + b)) }];
  await retrying(async () => {
    await sender.poll();
    await sender.submit({ id: String(amounts.at(-1)), calls, changes });
  });
}
while (sender.status(last)?.state !== "final") await retrying(() => sender.poll());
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

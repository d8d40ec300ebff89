import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Address, encodeFunctionData, type Hex, maxUint256, serializeTransaction, toHex } from "viem";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";

import type { Call } from "../call.ts";
import { approveCall, transferCall } from "../erc20.ts";
import { devAccount } from "../local/dev-accounts.ts";
import { V3_ABI } from "../uniswap/abi.ts";
import {
  addV2LiquidityCall,
  addV3LiquidityCall,
  removeV2LiquidityCall,
  removeV3LiquidityCall,
} from "../uniswap/liquidity.ts";
import { swapCall, type SwapOrder } from "../uniswap/swaps.ts";
import { readKeyFile, writeKeyFile } from "./key-file.ts";
import { DECODED_METHODS, type Policy } from "./policy.ts";
import { connectSigner, serveSigner } from "./signer-socket.ts";
import { PolicySigner } from "./signer.ts";

const folder = mkdtempSync(join(tmpdir(), "signer-"));
afterAll(() => rmSync(folder, { recursive: true }));

const account = devAccount(1);
const [A, B, ROUTER, VAULT, FRIEND, STRANGER] = [1, 2, 3, 4, 5, 6].map((number) => toHex(number, { size: 20 }));
const TOKEN = { symbol: "A", address: A, decimals: 0 };
const policy: Policy = {
  chainId: 7,
  tokens: [TOKEN, { symbol: "B", address: B, decimals: 0 }],
  methods: new Map<Address, Hex[]>([
    [A, [...DECODED_METHODS.values()]],
    [ROUTER, [...DECODED_METHODS.values()]],
    [VAULT, ["0x12345678"]],
  ]),
  receivers: [FRIEND],
  perDay: new Map([
    ["A", 100n],
    ["ETH", 1000n],
  ]),
  feeCapWeiMax: 5n,
};

function signerOf(path = ":memory:", nowMs = 0): PolicySigner {
  const signer = new PolicySigner({ account, policy, path, nowMs: () => nowMs });
  onTestFinished(() => signer.close());
  return signer;
}

const unsigned = (fields: object, nonce = 0): Hex =>
  serializeTransaction({ chainId: 7, gas: 10n, maxFeePerGas: 1n, nonce, ...fields });
const swap = (fields: Partial<SwapOrder>): Call =>
  swapCall(
    { v2Router: ROUTER, v3Router: ROUTER },
    {
      route: { version: 2, tokens: [A, B] },
      exact: "in",
      amount: 1n,
      limit: 1n,
      recipient: account.address,
      deadline: 1n,
      ...fields,
    },
  );
const V3 = { version: 3, tokens: [A, B], fees: [500] } as const;

test.each<[string, object]>([
  ["expected chain 7, found 1", { to: FRIEND, chainId: 1 }],
  ["expected a fee of at most", { to: FRIEND, maxFeePerGas: 6n }],
  ["create a contract", { data: "0x00" }],
  ["EIP-1559", { to: FRIEND, authorizationList: [] }],
  ["ETH in 24 hours", { to: FRIEND, value: 991n }],
  ["among the receivers", { to: STRANGER, value: 1n }],
  ["among the receivers", transferCall(TOKEN, STRANGER, 1n)],
  ["among the receivers", swap({ recipient: STRANGER })],
  ["among the receivers", swap({ recipient: STRANGER, route: V3 })],
  ["among the contracts", { to: STRANGER, data: "0x12345678" }],
  ["among the contracts", approveCall(TOKEN, STRANGER, 1n)],
  ["only within a multicall", { to: A, data: encodeFunctionData({ abi: V3_ABI, functionName: "burn", args: [1n] }) }],
  ["among the methods", { to: ROUTER, data: "0x12345678" }],
  ["among the tokens", swap({ route: { ...V3, tokens: [A, STRANGER] } })],
  ["exceeds perDay", approveCall(TOKEN, ROUTER, maxUint256)],
  ["takes no ether", { ...swap({}), value: 1n }],
  ["least amount out", { to: ROUTER, data: swap({ limit: 0xfffffn }).data?.replace("fffff", "00000") }],
  ["101 A in 24 hours", swap({ amount: 101n })],
  ["101 A in 24 hours", swap({ amount: 101n, route: V3 })],
  ["101 A in 24 hours", swap({ exact: "out", limit: 101n })],
  ["101 A in 24 hours", swap({ exact: "out", limit: 101n, route: V3 })],
])("the policy refuses case %#: %s", async (message, fields) => {
  await expect(signerOf().sign(unsigned(fields))).rejects.toThrow(message);
});

test.each([addV2LiquidityCall, removeV2LiquidityCall, addV3LiquidityCall, removeV3LiquidityCall])(
  "the policy decodes %o",
  async (build) => {
    const position = {
      token0: A,
      token1: B,
      fee: 500,
      tickLower: 0,
      tickUpper: 10,
      tokenId: 1n,
      liquidity: 1n,
      shares: 1n,
    };
    const terms = {
      amount0: 1n,
      amount1: 0n,
      amount0Min: 0xfffffn,
      amount1Min: 0n,
      recipient: account.address,
      deadline: 1n,
    };
    const call = (fields = {}): Call =>
      build({ v2Router: ROUTER, v3Positions: ROUTER }, { ...position, ...terms, ...fields });
    const refusal = (fields: object): Promise<string> =>
      signerOf()
        .sign(unsigned(fields))
        .then(() => "none", String);
    const isDeposit = build.name.startsWith("add");
    expect(await refusal(call())).toBe("none");
    expect(await refusal(call({ recipient: FRIEND }))).toContain("must stay with the account");
    expect(await refusal({ to: ROUTER, data: call().data?.replace("fffff", "00000") })).toContain("a least amount");
    expect(await refusal(call({ amount0: 101n }))).toContain(isDeposit ? "101 A in 24 hours" : "none");
    expect(await refusal(call({ amount1: 1n }))).toContain(isDeposit ? "1 B in 24 hours" : "none");
    const data = encodeFunctionData({ abi: V3_ABI, functionName: "multicall", args: [[call().data ?? "0x"]] });
    expect(await refusal({ to: ROUTER, data })).toContain("a multicall may hold only");
  },
);

test("the daily amount counts each nonce once, survives a restart, and is free again after 24 hours", async () => {
  const path = join(folder, "spending.db");
  const signer = signerOf(path);
  await signer.sign(unsigned(approveCall(TOKEN, ROUTER, 60n), 0));
  for (const amount of [50n, 60n, 10n]) await signer.sign(unsigned(swap({ amount }), 1));
  await signer.sign(unsigned(approveCall(TOKEN, VAULT, 40n), 2));
  const more = unsigned(transferCall(TOKEN, FRIEND, 100n), 3);
  await expect(signerOf(path, 86_399_999).sign(more)).rejects.toThrow("200 A in 24 hours, and perDay is 100 A");
  await signerOf(path, 86_400_000).sign(more);
});

test("a signer behind a socket signs and refuses alike", async () => {
  const path = join(folder, "signer.sock");
  const stop = await serveSigner(signerOf(), path, () => undefined);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  await expect(serveSigner(signerOf(), path, () => undefined)).rejects.toThrow("another signer");
  const remote = await connectSigner(path);
  expect(await remote.sign(unsigned({ to: FRIEND }))).toBe(await signerOf().sign(unsigned({ to: FRIEND })));
  await expect(remote.sign("0xzz")).rejects.toThrow("the signer refuses");
  stop();
  await expect(remote.sign("0x")).rejects.toThrow("no signer answers");
  const other = new PolicySigner({ account: devAccount(2), policy, path: ":memory:" });
  onTestFinished(await serveSigner(other, path, () => undefined));
  await expect(remote.sign(unsigned({ to: FRIEND }))).rejects.toThrow(
    `expected ${account.address}, found ${other.address}`,
  );
});

const KEY = "0x7a28b5ba57c53603b0b07b56bba752f7784bf506fa95edc395f5cf6c7514fe9d";

test("the test vector of the Web3 Secret Storage Definition opens with its passphrase only", () => {
  const path = join(folder, "vector.json");
  const crypto = {
    cipher: "aes-128-ctr",
    cipherparams: { iv: "6087dab2f9fdbbfaddc31a909735c1e6" },
    ciphertext: "5318b4d5bcd28de64ee5559e671353e16f075ecae9f99c7a79a38af5f869aa46",
    kdf: "pbkdf2",
    kdfparams: {
      c: 262_144,
      prf: "hmac-sha256",
      salt: "ae3cd4e7013836a3df6bd7241b12db061dbe2c6785853cce422d148a624ce0bd",
    },
    mac: "517ead924a9d0dc3124507e3393d175ce3ff7c1e96529c6c555ce9e51205e9b2",
  };
  writeFileSync(path, JSON.stringify({ version: 3, crypto }), { mode: 0o600 });
  vi.stubEnv("TRADESWARM_PASSPHRASE", "testpassword");
  expect(readKeyFile(path)).toBe(KEY);
  vi.stubEnv("TRADESWARM_PASSPHRASE", "another password");
  expect(() => readKeyFile(path)).toThrow("TRADESWARM_PASSPHRASE is wrong");
});

test("a key file is encrypted, and refused if others can read it", () => {
  const path = join(folder, "key.json");
  vi.stubEnv("TRADESWARM_PASSPHRASE", "testpassword");
  writeKeyFile(path, KEY);
  expect(readFileSync(path, "utf8")).not.toContain(KEY.slice(2));
  expect(readKeyFile(path)).toBe(KEY);
  chmodSync(path, 0o644);
  expect(() => readKeyFile(path)).toThrow("chmod 600");
});

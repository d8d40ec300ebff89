import type { Exchange as Client } from "ccxt";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { restrictionsAnswer } from "../binance/client/answers.ts";
import type { ExchangeKeys } from "../connector.ts";
import { amount } from "./amounts.ts";
import type { Params } from "./dialect.ts";

type Ask = <T>(method: string, params: Params, shape: z.ZodType<T>) => Promise<T>;

const commaList = z
  .string()
  .min(1)
  .transform((text) => text.split(",").map((name) => name.trim()));
const BINGX_RIGHTS: Readonly<Partial<Record<string, string>>> = { 5: "Withdraw", 7: "internal transfer" };

/**
 * By ccxt's id of an exchange without a dialect: reads those permissions of a key that move funds out of its account.
 * ccxt has no unified method for this, so each uses the exchange's own route.
 */
export const WITHDRAWAL_RIGHTS: Readonly<Partial<Record<string, (ask: Ask, apiKey: string) => Promise<string[]>>>> = {
  async bingx(ask) {
    const key = z.object({ permissions: z.array(amount).min(1) });
    const { permissions } = await ask("accountV1PrivateGetAccountApiPermissions", {}, key.or(inData(key)));
    return permissions.flatMap((code) => BINGX_RIGHTS[code] ?? []);
  },
  async bitfinex(ask) {
    const rows = await ask("privatePostAuthRPermissions", {}, z.array(z.tuple([z.string(), amount, amount])).min(1));
    return rows.flatMap(([scope, , write]) => (scope.includes("withdraw") && write !== "0" ? scope : []));
  },
  async bitflyer(ask) {
    const routes = await ask("privateGetGetpermissions", {}, z.array(z.string()).min(1));
    return routes.filter((route) => /\/(?:withdraw|sendcoin)$/.test(route));
  },
  async bitget(ask) {
    const key = z.object({ authorities: z.array(z.string()).min(1) });
    const { authorities } = await ask("privateSpotGetV2SpotAccountInfo", {}, inData(key));
    return authorities.filter((right) => /wwow|wtow|withdraw|transfer/.test(right));
  },
  async coinsph(ask, apiKey) {
    const keys = z.array(z.object({ apiKey: z.string(), apiType: z.array(z.string()) }));
    const own = (await ask("privateGetOpenapiV1ApiKeys", {}, keys)).find((key) => key.apiKey === apiKey);
    if (own === undefined) throw new Error("the account's list lacks the key");
    // No permission is called withdrawing, so only those known to be safe pass.
    return own.apiType.filter((right) => !/Spot|Convert|Read/i.test(right));
  },
  async htx(ask, accessKey) {
    const uid = await ask("spotPrivateGetV2UserUid", {}, inData(amount));
    const keys = z.tuple([z.object({ permission: commaList })]);
    const [{ permission }] = await ask("spotPrivateGetV2UserApiKey", { uid, accessKey }, inData(keys));
    return permission.filter((right) => right === "withdraw");
  },
  async kucoin(ask) {
    const { permission } = await ask("privateGetUserApiKey", {}, inData(z.object({ permission: commaList })));
    // KuCoin calls withdrawing "Transfer".
    return permission.filter((right) => /Transfer|Withdraw/.test(right));
  },
  lbank: (ask) => ask("spotPrivatePostSupplementApiRestrictions", {}, inData(restrictionsAnswer)),
  async mexc(ask, accessKey) {
    const { permissions } = await ask("spotPrivateGetApiKeyInfo", { accessKey }, z.object({ permissions: commaList }));
    return permissions.filter((right) => /(?:WITHDRAW|TRANSFER)_W/.test(right));
  },
};

/** See `AccountFacts.forbidden`. @param lacking the permission that a key needs and lacks, if any */
export function cannotTrade(lacking: string | undefined): string[] {
  return lacking === undefined ? [] : [`the key cannot trade: it lacks the permission ${lacking}`];
}

export function checkCredentials({ id, requiredCredentials }: Client, { passphrase = "" }: ExchangeKeys): void {
  if (requiredCredentials.password && passphrase === "")
    throw new UserError(`${id} needs the key's passphrase: set it beside the key, with the suffix _API_PASSPHRASE`);
}

function inData<T>(shape: z.ZodType<T>): z.ZodType<T> {
  return z
    .object({ data: z.unknown() })
    .transform(({ data }) => data)
    .pipe(shape);
}

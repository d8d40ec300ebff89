import { z } from "zod";
import { FIX_VERSIONS, LENGTH_TAGS, SECRET_TAGS } from "../../fix/tags.ts";

/** The session and the order set these. */
const OWN_TAGS: ReadonlySet<number> = new Set([
  8,
  9,
  10,
  11,
  34,
  35,
  41,
  43,
  44,
  49,
  52,
  56,
  98,
  99,
  108,
  122,
  141,
  ...LENGTH_TAGS.values(),
]);

const textLike = (form: RegExp, expected: string) =>
  z
    .union([z.string(), z.number()])
    .transform(String)
    .refine((text) => form.test(text), expected);
const id = textLike(/^[ -~]{1,64}$/, "expected 1 to 64 ASCII characters");

const tags = z
  .record(z.string(), textLike(/^[ -~]{0,256}$/, "expected up to 256 ASCII characters"))
  .superRefine((given, context) => {
    for (const [tag, value] of Object.entries(given)) {
      // At the map, so that the error does not repeat the value.
      const refuse = (message: string): void => context.addIssue({ code: "custom", message });
      if (!/^[1-9]\d{0,8}$/.test(tag)) refuse(`expected the number of a tag in place of ${tag}`);
      else if (OWN_TAGS.has(Number(tag))) refuse(`tag ${tag} cannot be set here`);
      else if (SECRET_TAGS.has(Number(tag)) && !/^(\$(KEY|SECRET|PASSPHRASE))?$/.test(value))
        refuse(
          `tag ${tag} is a secret, which must not stand in the file: write $KEY, $SECRET or $PASSPHRASE in its place`,
        );
    }
  });

const session = {
  host: z
    .string()
    .regex(/^[\w.:-]{1,253}$/, "expected a host's name or address")
    .describe("The FIX gateway's host"),
  port: z.int().min(1).max(65_535).describe("Its port"),
  senderCompId: id.describe("Our id"),
  targetCompId: id.describe("The other side's id"),
};

/** A venue's `fix`. Each field replaces that of the exchange's profile. It holds no secret. */
export const fixSettings = z
  .strictObject({
    ...session,
    tls: z.boolean().describe("Whether to encrypt; true if left out, unless the venue's `address` is plain HTTP"),
    ca: z
      .string()
      .includes("-----BEGIN CERTIFICATE-----", "expected the text of a PEM file, from -----BEGIN CERTIFICATE----- on")
      .describe("The authority of the gateway's certificate, as PEM text"),
    version: z.enum(FIX_VERSIONS).describe("BeginString; FIX.4.4 at a broker if left out"),
    account: id.describe("The account, tag 1"),
    heartbeatSeconds: z.int().min(1).max(300).describe("HeartBtInt"),
    ordersPerSecond: z.int().min(2).max(100_000).describe("The most orders and cancels in a second"),
    tags: z
      .strictObject({
        header: tags.describe("Of every message"),
        logon: tags.describe("Of the Logon, where $KEY, $SECRET and $PASSPHRASE stand for the venue's keys"),
        order: tags.describe("Of every order"),
        postOnly: tags.describe("Of a post-only order"),
        reduceOnly: tags.describe("Of an order that may only reduce a position"),
        cancelsOwn: tags.describe("Of an order that cancels the account's own orders in its way"),
        sparesOwn: tags.describe("Of an entry on a shared account, which must not cancel the account's other orders"),
        cancel: tags.describe("Of a cancel"),
        positions: tags.describe("Of a RequestForPositions"),
        collateral: tags.describe("Of a CollateralInquiry"),
      })
      .partial()
      .describe("Further fields, by tag. An empty text leaves a field out"),
    symbols: z
      .record(
        z.string(),
        z
          .strictObject({
            tags: tags.describe("The fields that name it, in place of the profile's"),
            priceScale: z
              .literal([1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9])
              .describe("100 if 4800.25 is sent as 480025"),
          })
          .partial(),
      )
      .describe("How the other side writes each instrument"),
    asks: z
      .array(z.enum(["status", "openOrders", "positions", "collateral"]))
      .describe("What a broker can be asked for; if left out, all, or in FIX.4.2 only status"),
    stops: z.boolean().describe("Whether stops can rest at a broker; true if left out"),
    cash: textLike(/^\d{1,15}(\.\d{1,8})?$/, "expected an amount such as 50000").describe(
      "The opening balance at a broker that is not asked for collateral",
    ),
    marketData: z
      .strictObject(session)
      .partial()
      .describe("A broker's session for prices; if left out, the same gateway, with -MD after our id"),
    feed: z
      .string()
      .regex(/^[a-z][a-z0-9-]{1,23}$/, "expected an exchange's name")
      .describe(
        "Takes a broker's prices and contracts from this `exchange` instead, to which the venue's `address` then applies",
      ),
  })
  .partial();

export type FixSettings = z.output<typeof fixSettings>;
export type Tags = Readonly<Record<string, string>>;

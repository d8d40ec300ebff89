import { z } from "zod";

const decimal = z.string().regex(/^-?\d{1,18}(?:\.\d{1,18})?$/);

/** The exchange of a market, and its terms there as far as they are known. A download stores them. Fees are fractions. */
export const listedTermsSchema = z.object({
  /** As `--exchange` names it. */
  exchange: z.string().max(100).exactOptional(),
  isPerpetual: z.boolean().exactOptional(),
  tick: decimal.exactOptional(),
  lot: decimal.exactOptional(),
  minQty: decimal.exactOptional(),
  minNotional: decimal.exactOptional(),
  makerFee: decimal.exactOptional(),
  takerFee: decimal.exactOptional(),
});
export type ListedTerms = z.infer<typeof listedTermsSchema>;

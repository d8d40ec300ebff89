/** The rates of an account without discounts. */
export const USUAL_FEES = {
  spot: { makerFee: "0.001", takerFee: "0.001" },
  usdm: { makerFee: "0.0002", takerFee: "0.0005" },
} as const;

/** The call that has made an order, unless that is `submit`. `buy` and `sell` make a trade, and a partial close a share. */
export type OrderSource = "target" | "close" | "share" | "trade";

interface SourceRules {
  /** Whether its market orders are sent again until they are done. */
  readonly isRepeated: boolean;
  /** Whether the same call is left out while an earlier close's order is still being tried. */
  readonly awaitsItsLike: boolean;
  /** Which of its market orders are cut to the free cash. */
  readonly isCutToCash: "always" | "ifItAdds" | "never";
}

const BY_SOURCE: Readonly<Record<OrderSource | "submit", SourceRules>> = {
  target: { isRepeated: true, awaitsItsLike: false, isCutToCash: "always" },
  close: { isRepeated: true, awaitsItsLike: false, isCutToCash: "never" },
  share: { isRepeated: true, awaitsItsLike: true, isCutToCash: "never" },
  trade: { isRepeated: true, awaitsItsLike: true, isCutToCash: "ifItAdds" },
  submit: { isRepeated: false, awaitsItsLike: false, isCutToCash: "never" },
};

export function rulesOfSource(source: OrderSource | undefined): SourceRules {
  return BY_SOURCE[source ?? "submit"];
}

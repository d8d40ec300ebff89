import type { ReasonName } from "../../model/reason.ts";
import type { AuctionOptions } from "../auction/session.ts";
import type { CircuitBreakerOptions } from "./circuit-breaker.ts";
import { CircuitBreaker } from "./circuit-breaker.ts";
import type { CommitRevealOptions } from "./commit-reveal.ts";
import { CommitReveal } from "./commit-reveal.ts";
import type { FatFingerOptions } from "./fat-finger.ts";
import { FatFinger } from "./fat-finger.ts";
import type { FundingOptions } from "./funding.ts";
import { Funding } from "./funding.ts";
import type { KillSwitchOptions } from "./kill-switch.ts";
import { VenueKillSwitch } from "./kill-switch.ts";
import type { LimitUpLimitDownOptions } from "./limit-up-limit-down.ts";
import { LimitUpLimitDown } from "./limit-up-limit-down.ts";
import type { MarketHaltOptions } from "./market-halt.ts";
import { MarketHalt } from "./market-halt.ts";
import type { OrderLimitsOptions } from "./order-limits.ts";
import { OrderLimits } from "./order-limits.ts";
import type { OrderToTradeOptions } from "./order-to-trade.ts";
import { OrderToTrade } from "./order-to-trade.ts";
import type { PositionLimitOptions } from "./position-limit.ts";
import { PositionLimit } from "./position-limit.ts";
import type { PriceCollarOptions } from "./price-collar.ts";
import { PriceCollar } from "./price-collar.ts";
import type { RateLimitOptions } from "./rate-limit.ts";
import { RateLimitRule } from "./rate-limit.ts";
import type { RuleSite, VenueRule } from "./rule.ts";
import type { UniqueOrderIdsOptions } from "./unique-order-ids.ts";
import { UniqueOrderIds } from "./unique-order-ids.ts";

/** The rules of an instrument and their settings. */
export interface RuleOptions {
  readonly commitReveal?: CommitRevealOptions | undefined;
  readonly uniqueOrderIds?: UniqueOrderIdsOptions | undefined;
  readonly killSwitch?: KillSwitchOptions | undefined;
  readonly rateLimit?: RateLimitOptions | undefined;
  readonly orderToTrade?: OrderToTradeOptions | undefined;
  readonly orderLimits?: OrderLimitsOptions | undefined;
  readonly fatFinger?: FatFingerOptions | undefined;
  readonly priceCollar?: PriceCollarOptions | undefined;
  readonly positionLimit?: PositionLimitOptions | undefined;
  readonly auctions?: AuctionOptions | undefined;
  readonly limitUpLimitDown?: LimitUpLimitDownOptions | undefined;
  readonly circuitBreaker?: CircuitBreakerOptions | undefined;
  readonly marketHalt?: MarketHaltOptions | undefined;
  readonly funding?: FundingOptions | undefined;
}

export type RuleName = keyof RuleOptions;

export interface RuleKind {
  readonly name: RuleName;
  /** One sentence for docs/reference/venue-rules.md. */
  readonly does: string;
  /**
   * Whether instruments with the same options object share one rule, which then counts over all of them, or have one
   * each.
   */
  readonly scope: "venue" | "instrument";
  /** Whether it changes the phases of instruments. */
  readonly setsPhases?: true;
  readonly reasons: readonly ReasonName[];
  /** Creates the rule; undefined where the options do not include it. */
  create(options: RuleOptions, site: RuleSite): VenueRule | undefined;
}

/** Every rule, in the order in which gates and observers run. */
export const RULE_KINDS: readonly RuleKind[] = [
  // First, so that it also sees orders that other rules refuse.
  kind("uniqueOrderIds", {
    does: "Accepts each order id of an owner once, so that a duplicated command does not make a second order.",
    scope: "venue",
    reasons: ["orderIdUsed", "orderIdTooOld"],
    make: (options, site) => new UniqueOrderIds(options, site),
  }),
  kind("commitReveal", {
    does: "Accepts orders in auctions only after a commit: first a hash of the order, then the order when commits have closed.",
    scope: "instrument",
    reasons: [
      "commitRequired",
      "noBatch",
      "wrongBatch",
      "commitTooLate",
      "tooManyCommits",
      "noCommit",
      "revealTooEarly",
      "revealTooLate",
      "commitMismatch",
      "notRevealed",
      "batchVoid",
    ],
    make: (options, site) => new CommitReveal(options, site),
  }),
  kind("killSwitch", {
    does: "Lets the operator stop an owner, a group of owners or all owners: cancels their orders and refuses new ones.",
    scope: "venue",
    reasons: ["killSwitch", "notPermitted"],
    make: (options, site) => new VenueKillSwitch(options, site),
  }),
  kind("rateLimit", {
    does: "Limits each owner's orders and replaces per second (token bucket); repeated violations throttle, then suspend it.",
    scope: "venue",
    reasons: ["rateLimited", "throttled", "suspended"],
    make: (options, site) => new RateLimitRule(options, site),
  }),
  kind("orderToTrade", {
    does: "Charges a fee for messages above a ratio to the owner's trades; refuses orders far above it.",
    scope: "instrument",
    reasons: ["orderToTradeRatio"],
    make: (options, site) => new OrderToTrade(options, site),
  }),
  kind("orderLimits", {
    does: "Refuses orders above a size in lots or above a notional.",
    scope: "instrument",
    reasons: ["orderTooLarge", "notionalLimit"],
    make: (options, site) => new OrderLimits(options, site),
  }),
  kind("fatFinger", {
    does: "Refuses orders many times as large as the average of those accepted before.",
    scope: "instrument",
    reasons: ["fatFinger"],
    make: (options, site) => new FatFinger(options, site),
  }),
  kind("priceCollar", {
    does: "Refuses buys far above and sells far below the last trade, or the middle of the book where that is stale.",
    scope: "instrument",
    reasons: ["priceCollar"],
    make: (options, site) => new PriceCollar(options, site),
  }),
  kind("positionLimit", {
    does: "Refuses orders that could take the owner's position beyond a limit if all of its orders traded.",
    scope: "instrument",
    reasons: ["positionLimit"],
    make: (options, site) => new PositionLimit(options, site),
  }),
  kind("auctions", {
    does: "Collects orders and trades them at one price: in frequent batch auctions, at the opening, at the close.",
    scope: "instrument",
    setsPhases: true,
    reasons: ["scheduled", "marketClosed", "notInAuction"],
    make: (options, { phases }) => {
      phases.plan(options);
      return phases;
    },
  }),
  kind("limitUpLimitDown", {
    does: "Keeps prices in a band around their slow mean; halts a market that stays at a limit for too long.",
    scope: "instrument",
    setsPhases: true,
    reasons: ["priceBand", "limitState", "halted"],
    make: (options, site) => new LimitUpLimitDown(options, site),
  }),
  kind("circuitBreaker", {
    does: "Halts an instrument whose price moves too far in a short time; an auction reopens it.",
    scope: "instrument",
    setsPhases: true,
    reasons: ["circuitBreaker", "reopening", "halted"],
    make: (options, site) => new CircuitBreaker(options, site),
  }),
  kind("marketHalt", {
    does: "Halts the whole market, other venues included, when the venue's instruments fall too far on average.",
    scope: "venue",
    setsPhases: true,
    reasons: ["marketHalt", "reopening", "halted"],
    make: (options) => new MarketHalt(options),
  }),
  kind("funding", {
    does: "Makes longs pay shorts at intervals, or shorts pay longs at a negative rate, as perpetual contracts do.",
    scope: "instrument",
    reasons: ["funding"],
    make: (options, site) => new Funding(options, site),
  }),
];

function kind<Name extends RuleName>(
  name: Name,
  {
    make,
    ...rest
  }: Omit<RuleKind, "name" | "create"> & {
    make: (options: NonNullable<RuleOptions[Name]>, site: RuleSite) => VenueRule;
  },
): RuleKind {
  return {
    name,
    ...rest,
    create(options, site) {
      const own = options[name];
      return own === undefined ? undefined : make(own, site);
    },
  };
}

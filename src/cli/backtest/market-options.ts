import type { Command } from "commander";
import { InvalidArgumentError, Option } from "commander";
import { UserError } from "../../core/errors.ts";
import type { LayerData, MarketLayer, MarketModel } from "../../backtest/layers/market-layers.ts";
import { DEFAULT_MODEL, MARKET_LAYERS, obstacleTo, planOf } from "../../backtest/layers/market-layers.ts";
import type { QueueModelName } from "../../backtest/ticks/queue-models.ts";
import { QUEUE_MODELS } from "../../backtest/ticks/queue-models.ts";
import { milliseconds, positive, rate } from "../shell/option-values.ts";
import { AN_ORDER_RATE, parseOrderRate } from "../../backtest/ticks/order-rate.ts";
import type { ByVenue } from "../../backtest/venues/venue-options.ts";
import type { Holds } from "../shell/holds-option.ts";
import { sharedOption } from "../shell/shared-options.ts";
import { byVenue } from "../shell/venue-values.ts";

const MODEL_NAMES = Object.keys(QUEUE_MODELS).join(", ");

export interface MarketFlags {
  readonly market?: MarketLayer;
  readonly compare?: boolean;
  readonly latency?: ByVenue<number>;
  readonly orderRate?: ByVenue<string>;
  readonly holds?: Holds | undefined;
  readonly queue?: QueueModelName;
  /** The other meaning of `--queue`: a job queue. */
  readonly queueUrl?: string;
  readonly impact?: number;
  readonly halfLife?: number;
  readonly decay?: number;
  readonly almgren?: number;
  readonly permanent?: number;
}

export function addMarketFlags(command: Command): Command {
  return command
    .addOption(
      new Option(
        "--market <layer>",
        "how realistic the market is (default: queue for a strategy with books, else bars)",
      ).choices(MARKET_LAYERS),
    )
    .option(
      "--latency <duration>",
      "round-trip latency for tick data; binance=5ms to one venue (default: 10ms)",
      byVenue(latency),
    )
    .option(
      "--order-rate <limit>",
      "orders that a venue takes, such as 300/10s, binance=100/10s or none (default: what it has published)",
      byVenue(orderRate),
    )
    .addOption(sharedOption("holds"))
    .option(
      "--queue <model|url>",
      `redis://… to run on workers, or a queue model: ${MODEL_NAMES} (default: exact on single orders, else risk-averse); repeat it for both`,
      (text, model?: string) => {
        if (Object.hasOwn(QUEUE_MODELS, text)) return text;
        if (!text.includes(":"))
          throw new InvalidArgumentError(`Allowed choices are ${MODEL_NAMES}, or a redis:// URL.`);
        command.setOptionValue("queueUrl", text);
        return model;
      },
    )
    // Commander turns a parser's undefined into an empty text.
    .on("option:queue", () => command.setOptionValue("queue", command.getOptionValue("queue") || undefined))
    .option("--impact <factor>", "coefficient Y of the square-root law of market impact (default: 1)", positive)
    .option(
      "--almgren <shares>",
      "use the impact model of Almgren et al. (2005), with this many shares outstanding",
      positive,
    )
    .option(
      "--decay <exponent>",
      "in a reactive market, let impact decay by a power law with this exponent, such as 0.25",
      exponent,
    )
    .option(
      "--half-life <duration>",
      "half-life of an order's impact in a reactive market (default: 10m)",
      milliseconds,
    )
    .option(
      "--permanent <rate>",
      "share of the impact that is permanent in a reactive market (default: two thirds; 0 with --decay)",
      rate(0, 100),
    );
}

function latency(text: string): number {
  return /^0(?:[mun]?s)?$/.test(text) ? 0 : milliseconds(text);
}

function orderRate(text: string): string {
  if (parseOrderRate(text) === undefined) throw new InvalidArgumentError(`Expected ${AN_ORDER_RATE}.`);
  return text;
}

function exponent(text: string): number {
  if (Number(text) >= 0.1 && Number(text) <= 1) return Number(text);
  throw new InvalidArgumentError("Expected a number from 0.1 to 1.");
}

/** Whether an option needs the data's order book, if only to say why it does not fit. */
export function readsBook(flags: MarketFlags): boolean {
  return hasMarketModel(flags) || (flags.queue ?? flags.holds) !== undefined;
}

function hasMarketModel({ market, compare }: MarketFlags): boolean {
  return market !== undefined || compare === true;
}

/** `--compare` alone reports on the last layer that the data supports. @throws {UserError} for a flag without effect */
export function marketModelOf(
  flags: MarketFlags & { readonly delay?: number },
  data: LayerData & { readonly usualLayer?: MarketLayer | undefined; readonly isSwarm?: boolean },
): MarketModel | undefined {
  const supported = MARKET_LAYERS.findLast((layer) => obstacleTo(layer, data) === undefined);
  // The members of a swarm share no impact on a book.
  const last = data.isSwarm === true && data.book !== undefined ? "queue" : supported;
  const deepest = flags.compare === true ? last : undefined;
  const latencies: Readonly<Record<string, number>> =
    typeof flags.latency === "number" ? { "*": flags.latency } : { ...flags.latency };
  const { "*": latencyMs = DEFAULT_MODEL.latencyMs, ...latencyMsAt } = latencies;
  const model: MarketModel = {
    ...DEFAULT_MODEL,
    layer: flags.market ?? deepest ?? data.usualLayer ?? "bars",
    latencyMs,
    ...(typeof flags.latency === "object" && { latencyMsAt }),
    orderRate: flags.orderRate,
    queue: flags.queue,
    impactFactor: flags.impact ?? DEFAULT_MODEL.impactFactor,
    halfLifeMs: flags.halfLife ?? DEFAULT_MODEL.halfLifeMs,
    permanentShare: flags.permanent ?? (flags.decay === undefined ? DEFAULT_MODEL.permanentShare : 0),
    decayExponent: flags.decay,
    outstanding: flags.almgren,
  };
  const obstacle = obstacleTo(model.layer, data);
  if (obstacle !== undefined) throw new UserError(`--market ${model.layer} ${obstacle}`);
  const plan = planOf({ ...model, layer: deepest ?? model.layer }, data);
  for (const [flag, value, layer, isUsed] of [
    ["--latency", flags.latency, "ticks", plan.hasTicks],
    ["--order-rate", flags.orderRate, "ticks", plan.hasTicks],
    ["--holds", flags.holds, "queue", plan.hasTicks && data.book !== undefined],
    ["--queue", flags.queue, "queue", plan.queue !== undefined],
    ["--impact", flags.impact, "impact", plan.hasImpact],
    ["--almgren", flags.almgren, "impact", model.layer === "impact"],
    ["--decay", flags.decay, "reactive", plan.layer === "reactive"],
    ["--half-life", flags.halfLife, "reactive", plan.layer === "reactive"],
    ["--permanent", flags.permanent, "reactive", plan.layer === "reactive"],
  ] as const) {
    if (value !== undefined && !isUsed)
      throw new UserError(
        `${flag} ${obstacleTo(layer, data) ?? `needs --market ${layer}, found --market ${plan.layer}`}`,
      );
  }
  if (plan.hasTicks && flags.almgren !== undefined) throw new UserError("--almgren needs candles, found trades");
  if (plan.hasTicks && (flags.delay ?? 0) > 0) throw new UserError("--delay counts bars; on ticks use --latency");
  return hasMarketModel(flags) || data.usualLayer !== undefined ? model : undefined;
}

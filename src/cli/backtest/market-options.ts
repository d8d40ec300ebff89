import type { Command } from "commander";
import { InvalidArgumentError, Option } from "commander";
import { UserError } from "../../core/errors.ts";
import type { LayerData, MarketLayer, MarketModel } from "../../backtest/layers/market-layers.ts";
import { DEFAULT_MODEL, MARKET_LAYERS, obstacleTo, planOf } from "../../backtest/layers/market-layers.ts";
import type { QueueModelName } from "../../backtest/ticks/queue-models.ts";
import { QUEUE_MODELS } from "../../backtest/ticks/queue-models.ts";
import { rate } from "./backtest-options.ts";
import { milliseconds, positive } from "../shell/option-values.ts";

const MODEL_NAMES = Object.keys(QUEUE_MODELS).join(", ");

export interface MarketFlags {
  readonly market?: MarketLayer;
  readonly compare?: boolean;
  readonly latency?: number;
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
  return (
    command
      .addOption(new Option("--market <layer>", "how realistic the market is (default: bars)").choices(MARKET_LAYERS))
      .option("--latency <duration>", "round-trip latency to the venue, for tick data (default: 10ms)", (text) =>
        /^0(?:[mun]?s)?$/.test(text) ? 0 : milliseconds(text),
      )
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
      )
  );
}

function exponent(text: string): number {
  if (Number(text) >= 0.1 && Number(text) <= 1) return Number(text);
  throw new InvalidArgumentError("Expected a number from 0.1 to 1.");
}

export function hasMarketModel({ market, compare }: MarketFlags): boolean {
  return market !== undefined || compare === true;
}

/** `--compare` alone reports on the last layer that the data supports. @throws {UserError} for a flag without effect */
export function marketModelOf(
  flags: MarketFlags & { readonly delay?: number },
  data: LayerData,
): MarketModel | undefined {
  const deepest =
    flags.compare === true ? MARKET_LAYERS.findLast((layer) => obstacleTo(layer, data) === undefined) : undefined;
  const model: MarketModel = {
    layer: flags.market ?? deepest ?? "bars",
    latencyMs: flags.latency ?? DEFAULT_MODEL.latencyMs,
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
  return hasMarketModel(flags) ? model : undefined;
}

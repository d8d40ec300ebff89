import { z } from "zod";

import type { Lease } from "../../agent-account.ts";
import { oneOf } from "../closed-schema.ts";
import { AI_SIGNAL } from "../market-facts.ts";
import { deny, invalid } from "../refusal.ts";
import type { TradingSession } from "../trading-session.ts";
import type { Tool } from "./tool.ts";
import { defineTool, reason, requireUnrestricted } from "./tool.ts";

/** 0.4 - 0.1 is a little more than 0.3 in binary. */
const STEP_TOLERANCE = 1 + 1e-9;

/** Tools that act through the desk's other agents. */
export function teamTools(session: TradingSession): readonly Tool[] {
  const { account, agent, desk, notation, settings } = session;
  return [
    defineTool({
      name: "publish_signal",
      description:
        "Gives the desk's other agents your view of a symbol until your horizon, in place of your last one. Confidence runs from 0 to 1.",
      acts: true,
      input: {
        reason,
        symbol: oneOf(notation.symbols),
        side: oneOf(["buy", "sell"]),
        confidence: z.number().min(0).max(1),
      },
      run: ({ symbol, side, confidence }, turn) => {
        requireUnrestricted(turn);
        const signal = { name: AI_SIGNAL + settings.model.name, market: notation.market(symbol) };
        desk.publish({ ...signal, side, confidence, horizonNs: settings.horizon });
        const isOut = desk.signals(signal).some(({ from, madeNs }) => from === agent.name && madeNs === agent.nowNs);
        if (!isOut) deny("feedDegraded", "No signal is published while the market's data cannot be trusted.");
        return { status: "accepted", expires: notation.time(agent.nowNs + settings.horizon) };
      },
    }),
    defineTool({
      name: "set_strategy_parameters",
      description:
        "Leases parameters to the fast strategies that the snapshot lists, all or none. Each has bounds and a largest step, and falls back when its lease expires.",
      acts: true,
      input: { reason, parameters: z.array(z.strictObject({ name: z.string(), value: z.number() })).min(1) },
      run: ({ parameters }, turn) => {
        requireUnrestricted(turn);
        const leases = parameters.map(({ name, value }) => ({ name, ...leaseOf(session, name, value) }));
        for (const { name, ...lease } of leases) {
          account.lease(lease);
          session.leasedNs.set(name, agent.nowNs);
        }
        return {
          status: "accepted",
          leases: leases.map(({ name, value, durationNs }) => ({
            name,
            value,
            expires: notation.time(agent.nowNs + durationNs),
          })),
        };
      },
    }),
  ];
}

function leaseOf({ account, agent, leasedNs, notation, settings }: TradingSession, name: string, value: number): Lease {
  const names = settings.leases.map(({ group, parameter }) => `${group}.${parameter}`);
  if (!names.includes(name)) invalid("unknownParameter", `Parameters that you may set: ${names.join(", ") || "none"}.`);
  const { group, parameter, min, max, stepMax, whole, intervalMin, expiresAfter } =
    settings.leases[names.indexOf(name)];
  const obstacle = account.leaseObstacle?.(group, parameter);
  if (obstacle !== undefined)
    deny("leaseWithoutEffect", `Nothing was set. Leave out ${name}. For the strategy's author: ${obstacle}.`);
  if (value < min || value > max || (whole && !Number.isInteger(value)))
    deny("leaseBounds", `${name}: expected a ${whole ? "whole " : ""}number from ${min} to ${max}, found ${value}.`);
  const present = account.parameter(group, parameter);
  if (Math.abs(value - present) > stepMax * STEP_TOLERANCE)
    deny("leaseStep", `${name} is ${present}, and may move by at most ${stepMax}.`);
  const nextNs = (leasedNs.get(name) ?? -Infinity) + intervalMin;
  if (agent.nowNs < nextNs) deny("leaseRate", `${name} may be set again at ${notation.time(nextNs)}.`);
  return { group, parameter, value, durationNs: expiresAfter };
}

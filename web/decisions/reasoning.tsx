import {
  UNKNOWN,
  countText,
  durationText,
  labelText,
  marketText,
  numberText,
  priceText,
  quantityText,
} from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import { SeriesChart, sampled } from "../parts/series-chart.tsx";
import { FactList } from "../parts/figures.tsx";
import { type DecisionEntry, entryReason, intentText } from "./entries.ts";
import type { IntentRow, RunInfo } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";
import { askerText, STRATEGY } from "../../src/runs/dashboard/order-asker.ts";

export function InputsPanel({ entry: { record, intents, event, timeNs } }: { entry: DecisionEntry }): ReactNode {
  const { run } = useFlight();
  return (
    <Panel title="What it saw" note={event > 0 ? `Event ${numberText(event)}` : "Before the last start"}>
      {record ? (
        <FactTree value={{ ...record.snapshot, outsideTexts: record.outsideTexts ?? [] }} />
      ) : (
        <div className="outcome">
          <FactTree value={orderInputs(run, intents[0])} />
          <div>
            <EarlierPrices intent={intents[0]} timeNs={timeNs} />
          </div>
        </div>
      )}
    </Panel>
  );
}

const BARS_BEFORE = 60;

/** The chart's bars may be longer than the strategy's, so it ends with the price that the order itself has seen. */
function EarlierPrices({ intent: { market, midTicks }, timeNs }: { intent: IntentRow; timeNs: number }): ReactNode {
  const { run, history } = useFlight();
  const closes = history.bars
    .filter((bar) => bar.market === market && bar.timeNs + run.barNs < timeNs)
    .slice(-BARS_BEFORE)
    .map((bar) => ({ ...bar, timeNs: bar.timeNs + run.barNs }));
  if (closes.length === 0) return null;
  const points = midTicks === null ? closes : [...closes, { ...closes[0], timeNs, close: midTicks }];
  const data = sampled(points, ({ close }) => close * Number(run.markets[market].tick));
  return <SeriesChart label="Price before the decision" data={data} colour="market" />;
}

function orderInputs(run: RunInfo, intent: IntentRow): object {
  const { market, midTicks, bidTicks, askTicks, positionLots, heard } = intent;
  const [mid, bid, ask] = [midTicks, bidTicks, askTicks].map((ticks) => priceText(run, market, ticks));
  const prices = run.isOnBars === true ? { lastClose: mid } : { bid, mid, ask };
  return {
    ...(heard !== undefined && { heard }),
    instrument: marketText(run, market),
    ...prices,
    ownPosition: quantityText(run, market, positionLots),
  };
}

const PURPOSES = {
  new: "A new order",
  replace: "A change to a working order",
  exit: "An exit",
  close: "An exit at the market",
  stop: "A stop that rests at the exchange",
  waiting: "An order that waits at the desk",
  slice: "A slice of a larger order",
};

/** What an order would do, in place of the reasons that code does not give. */
function effectText(
  run: RunInfo,
  { purpose, askedBy, market, side, lots, positionLots, priceTicks, midTicks }: IntentRow,
): string {
  const after = positionLots + (side === "buy" ? lots : -lots);
  const bps = priceTicks === null || midTicks === null ? 0 : (priceTicks / midTicks - 1) * 1e4;
  const place =
    bps === 0 || purpose === "close"
      ? ""
      : `, ${Math.abs(bps).toFixed(1)} bp ${bps < 0 ? "below" : "above"} the market`;
  const what = askedBy === "hedge" ? "An order that follows the other leg of its pair" : PURPOSES[purpose];
  return `${what}${place}. If filled, it takes the position from ${quantityText(run, market, positionLots)} to ${quantityText(run, market, after)}.`;
}

function termsText(run: RunInfo, { purpose, market, priceTicks }: IntentRow): string {
  if (priceTicks === null) return "at the market";
  const price = priceText(run, market, priceTicks);
  if (purpose === "stop") return `at a stop of ${price}`;
  return purpose === "close" ? `at the market, and no worse than ${price}` : `at ${price}`;
}

function sourceText({ askedBy, purpose }: IntentRow): string {
  // Only a desk tells a strategy's own exit from that of a stop.
  const asker = askedBy ?? (purpose === "exit" ? undefined : STRATEGY);
  const who = asker === undefined ? "" : `Asked for by ${askerText(asker)}. `;
  return `${who}Trades shows its trade, with the tag, indicators and stop.`;
}

export function AnswerPanel({ entry }: { entry: DecisionEntry }): ReactNode {
  const { run } = useFlight();
  const { record } = entry;
  return (
    <Panel title="What it answered" note={record && durationText(record.latencyNs)}>
      <div className="stack">
        {record && (
          <p className="prose">
            {record.observation} {entryReason(entry)}
          </p>
        )}
        {entry.intents.map((intent) => (
          <b key={intent.id}>
            {intentText(run, intent)} {termsText(run, intent)}
          </b>
        ))}
        {!record && <p className="prose">{effectText(run, entry.intents[0])}</p>}
        <small>{record ? countText(record.calls.length, "tool call") : sourceText(entry.intents[0])}</small>
        {record?.calls.map(({ tool, atNs, input, result }, index) => (
          <details key={index}>
            <summary>
              {tool} <span className="muted">after {durationText(atNs - record.atNs)}</span>
            </summary>
            <FactTree value={{ input, result }} />
          </details>
        ))}
      </div>
    </Panel>
  );
}

export function CostPanel({ entry: { record, agent } }: { entry: DecisionEntry }): ReactNode {
  const { run } = useFlight();
  const prefix = `${agent.replace(/-\d+$/, "")}.`;
  const parameters = Object.entries(run.parameters).flatMap(([path, value]) =>
    path.startsWith(prefix) ? [[path.slice(prefix.length), value] as const] : [],
  );
  if (record === undefined)
    return (
      parameters.length > 0 && (
        <Panel title="Parameters" note="At the start">
          <FactList facts={Object.fromEntries(parameters)} />
        </Panel>
      )
    );
  return (
    <Panel title="Cost of the model">
      {record.adviser !== undefined && record.isStandIn ? (
        <Empty title="No model">Name one with --model.</Empty>
      ) : (
        <FactList
          facts={{
            Model: record.isStandIn ? `Scripted stand-in for ${record.model}` : record.model,
            Requests: record.requests.length,
            Tokens: numberText(record.requests.reduce((sum, { tokens }) => sum + tokens, 0)),
            "Cost, USD": record.requests.some((each) => each.isPriceUnknown)
              ? "unknown"
              : (record.requests.reduce((sum, { costMicroUsd }) => sum + costMicroUsd, 0) / 1e6).toFixed(4),
          }}
        />
      )}
    </Panel>
  );
}

/** Any JSON object as labelled rows, with a collapsible group for each nested object. */
function FactTree({ value }: { value: object }): ReactNode {
  const isNested = (item: unknown): item is object =>
    Array.isArray(item) ? item.some(isNested) : typeof item === "object" && item !== null;
  if (Array.isArray(value))
    return value.map((item: unknown, index) => <FactTree key={index} value={isNested(item) ? item : { item }} />);
  const fields: [string, unknown][] = Object.entries(value);
  const plain = fields
    .filter(([, item]) => !isNested(item))
    .map(([name, item]) => [labelText(name), [item].flat().join(", ") || UNKNOWN] as const);
  const groups = fields.map(
    ([name, item]) =>
      isNested(item) && (
        <details key={name} className="group" open={name !== "bars"}>
          <summary>{labelText(name)}</summary>
          <FactTree value={item} />
        </details>
      ),
  );
  const rows = <FactList facts={Object.fromEntries(plain)} />;
  // In a snapshot, prices and the account matter more than its own fields.
  return "markets" in value ? (
    <>
      {groups}
      {rows}
    </>
  ) : (
    <>
      {rows}
      {groups}
    </>
  );
}

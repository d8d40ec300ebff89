import { UNKNOWN, countText, durationText, labelText, marketText, numberText, priceText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import { FactList } from "../parts/figures.tsx";
import { type DecisionEntry, entryReason, intentText } from "./entries.ts";
import type { ReactNode } from "react";

export function InputsPanel({ entry: { record, intents, event } }: { entry: DecisionEntry }): ReactNode {
  const { run } = useFlight();
  return (
    <Panel title="What it saw" note={`Event ${numberText(event)}`}>
      <FactTree
        value={
          record
            ? { ...record.snapshot, outsideTexts: record.outsideTexts ?? [] }
            : {
                instrument: marketText(run, intents[0].market),
                mid: priceText(run, intents[0].market, intents[0].midTicks),
              }
        }
      />
    </Panel>
  );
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
            {intentText(run, intent)} at{" "}
            {intent.priceTicks === null ? "the market" : priceText(run, intent.market, intent.priceTicks)}
          </b>
        ))}
        <small>
          {record
            ? countText(record.calls.length, "tool call")
            : "Code sent this order, so there is no reason in words."}
        </small>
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

export function CostPanel({ entry: { record } }: { entry: DecisionEntry }): ReactNode {
  return (
    <Panel title="Cost of the model">
      {record === undefined ? (
        <Empty title="No model">This order needed no request to a model.</Empty>
      ) : (
        <FactList
          facts={{
            Model: record.isStandIn ? `Scripted stand-in for ${record.model}` : record.model,
            Requests: record.requests.length,
            Tokens: numberText(record.requests.reduce((sum, { tokens }) => sum + tokens, 0)),
            "Cost, USD": (record.requests.reduce((sum, { costMicroUsd }) => sum + costMicroUsd, 0) / 1e6).toFixed(4),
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
        <details key={name} className="group" open>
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

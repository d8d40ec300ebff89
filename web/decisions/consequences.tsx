import { clockText, durationText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { SeriesChart } from "../parts/series-chart.tsx";
import { Table } from "../parts/table.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { Profit } from "../parts/figures.tsx";
import { type DecisionEntry, intentText, ordersOf } from "./entries.ts";
import { type ReactNode, useMemo } from "react";
import { expectationText, outcomeText } from "../../src/runs/decisions/outcome-text.ts";
import { isRefusal, orderStepText } from "../../src/runs/decisions/question-parts.ts";

export function VerdictPanel({ entry }: { entry: DecisionEntry }): ReactNode {
  const { run } = useFlight();
  const { intents, lacksOrders } = entry;
  const orders = ordersOf(entry);
  if (intents.length === 0 && orders.length > 0)
    return (
      <Panel title="What the risk stage said">
        {!orders.some(isRefusal) && <Empty title="No objection">No cut or denial was reported to the strategy.</Empty>}
        {orders.filter(isRefusal).map((order, index) => (
          <p className="entry warning" key={index}>
            {orderStepText(order)}
          </p>
        ))}
      </Panel>
    );
  const first = intents.at(0);
  if (first?.desk === null)
    return (
      <Panel title="What the venue said">
        <div className="entry">
          {first.verdict === "rejected" ? (
            <b className="warning">Rejected{first.rule !== null && `: ${labelText(first.rule)}`}</b>
          ) : (
            <b>{first.status === "sent" ? "No answer yet" : "Accepted"}</b>
          )}
          <p>{first.explanation}</p>
          <small>This agent has no desk, so no risk stage checks its orders.</small>
        </div>
      </Panel>
    );
  return (
    <Panel title="What the risk stage said">
      {lacksOrders && (
        <Empty title="Orders not loaded">The page holds recent orders only. Replay from here to see these.</Empty>
      )}
      {!lacksOrders && intents.length === 0 && <Empty title="Nothing to check">No order reached the risk stage.</Empty>}
      {intents.map((intent) =>
        intent.purpose === "waiting" ? (
          <div className="entry" key={intent.id}>
            <b>Not checked yet</b>
            <p>The desk sends this order when its price is there. It is then checked, and listed again.</p>
          </div>
        ) : (
          <div className="entry" key={intent.id}>
            <b className={intent.verdict === "allowed" ? undefined : "warning"}>
              {labelText(intent.verdict)}
              {intent.rule !== null && `: ${labelText(intent.rule)}`}
            </b>
            <p>{intent.verdict === "allowed" ? "The order passed every check." : intent.explanation}</p>
            <small>
              {intentText(run, intent)}, {quantityText(run, intent.market, intent.allowedLots)} allowed
            </small>
          </div>
        ),
      )}
    </Panel>
  );
}

export function FillsPanel({ entry: { intents, record } }: { entry: DecisionEntry }): ReactNode {
  const { run, history } = useFlight();
  const fills =
    record?.fills ??
    history.fills
      .filter(({ intent }) => intent === intents[0].id)
      .map(({ side, market, lots, priceTicks, timeNs }) => ({
        side,
        isExit: false,
        quantity: quantityText(run, market, lots),
        price: priceText(run, market, priceTicks),
        atNs: timeNs,
      }));
  return (
    <Panel title="Order and fills" note={intents.map(({ status }) => labelText(status)).join(", ")}>
      <Table<(typeof fills)[number]>
        rows={fills}
        empty={[
          "No fills",
          intents.at(0)?.isShadow
            ? "In shadow nothing is sent, and fills are only counted."
            : "Fills of this decision appear here.",
        ]}
        columns={[
          [
            "Side",
            1.2,
            ({ side, isExit }) => (
              <span className={`arrow ${side}`}>
                {labelText(side)}
                {isExit && ", exit"}
              </span>
            ),
            "text",
          ],
          ["Price", 1, ({ price }) => price],
          ["Size", 1, ({ quantity }) => <b>{quantity}</b>],
          [
            record?.adviser === undefined ? "Time" : "Reported",
            run.isOnBars === true ? 2 : 1.1,
            ({ atNs }) => clockText(run, atNs),
          ],
        ]}
      />
    </Panel>
  );
}

const BARS_AFTER = 60;

export function OutcomePanel({ entry }: { entry: DecisionEntry }): ReactNode {
  const { intents, record, timeNs } = entry;
  const { run, history, market: selected } = useFlight();
  const ordered = run.markets.findIndex(({ symbol }) => symbol === ordersOf(entry).at(0)?.symbol);
  const market = intents.at(0)?.market ?? (ordered < 0 ? selected : ordered);
  const data = useMemo((): [number[], number[]] => {
    const bars = history.bars
      .filter((bar) => bar.market === market && bar.timeNs + run.barNs > timeNs)
      .slice(0, BARS_AFTER);
    return [
      bars.map((bar) => bar.timeNs + run.barNs),
      bars.map(({ close }) => close * Number(run.markets[market].tick)),
    ];
  }, [run, history.bars, market, timeNs]);
  const { tick, lot, multiplier = 1 } = run.markets[market];
  const later = data[1].at(-1);
  const gains =
    record !== undefined || later === undefined
      ? []
      : history.fills
          .filter(({ intent }) => intent === intents[0].id)
          .map(
            ({ side, lots, priceTicks }) =>
              (side === "buy" ? lots : -lots) * Number(lot) * multiplier * (later - priceTicks * Number(tick)),
          );
  return (
    <Panel title="What came of it" note={`${marketText(run, market)} afterwards`}>
      <div className="outcome">
        {gains.length > 0 && (
          <div className="entry">
            <span className="large">
              <Profit value={gains.reduce((a, b) => a + b).toFixed(2)} />
            </span>
            <small>
              If its fills were still held at the last price below, before fees. Trades has the real result.
            </small>
          </div>
        )}
        {record && record.adviser === undefined && (
          <div className="entry">
            {record.outcome === null ? (
              <small>Not scored yet: its horizon has not passed.</small>
            ) : (
              <>
                <span className="large">
                  <Profit value={record.outcome.profit} />
                </span>
                <small>
                  After fees, {outcomeText(record.outcome.profit)}, {durationText(record.outcome.atNs - record.atNs)}{" "}
                  later
                </small>
                {record.outcome.expectations.map((expectation, index) => (
                  <p key={index}>It expected {expectationText(expectation)}.</p>
                ))}
              </>
            )}
          </div>
        )}
        <div>
          {data[0].length < 2 ? (
            <Empty title="No later prices">The price after the decision appears here.</Empty>
          ) : (
            <SeriesChart label="Price after the decision" data={data} colour="market" />
          )}
        </div>
      </div>
    </Panel>
  );
}

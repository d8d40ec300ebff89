import { marketText, priceText, quantityText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { atFill } from "../session/address.ts";
import { useCommand } from "../session/api.ts";
import { useFlight } from "../session/flight.ts";
import { Dialog, Receipt } from "../parts/dialog.tsx";
import type { HoldingView, RunInfo } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useState } from "react";

/** Each agent's position with its stop, those that have one first. */
export function Holdings(): ReactNode {
  const { run, now, desk, status, past, go } = useFlight();
  const [chosen, setChosen] = useState<HoldingView>();
  const holdings = desk?.holdings?.toSorted((a, b) => Number(a.stopTicks === null) - Number(b.stopTicks === null));
  return (
    <>
      {holdings?.map((holding) => {
        const { agent, market, costTicks } = holding;
        return (
          <div key={`${agent} ${market}`} className="holding row spread">
            <button onClick={() => go(atFill({ agent, market, timeNs: now.timeNs }))}>
              <b>{agentText(agent)}</b> {sizeText(run, holding)}{" "}
              <span className="muted">at {priceText(run, market, costTicks)}</span>
              <Protection holding={holding} />
            </button>
            {status.can.includes("kill") && past === undefined && agent !== "house" && (
              <button
                className="button"
                aria-label={`Close ${marketText(run, market)} of ${agentText(agent)}`}

                onClick={() => setChosen(holding)}
              >
                Close
              </button>
            )}
          </div>
        );
      })}
      {chosen && <CloseDialog chosen={chosen} onClose={() => setChosen(undefined)} />}
    </>
  );
}

function sizeText(run: RunInfo, { market, lots }: HoldingView): string {
  return `${lots > 0 ? "long" : "short"} ${quantityText(run, market, Math.abs(lots))} ${marketText(run, market)}`;
}

function Protection({
  holding: { market, lots, stopTicks, targetTicks, cover, isClosing },
}: {
  holding: HoldingView;
}): ReactNode {
  const { run } = useFlight();
  if (isClosing === true) return <small className="warning">Being closed</small>;
  const target = targetTicks !== null && (
    <>
      {" · "}
      <span style={{ whiteSpace: "nowrap" }}>Take-profit {priceText(run, market, targetTicks)}</span>
    </>
  );
  if (stopTicks === null) return <small>No stop{target}</small>;
  const stop = `Stop ${priceText(run, market, stopTicks)}`;
  if (cover === undefined)
    return (
      <small>
        {stop}
        {target}
      </small>
    );
  const { stopLots, restingLots, problem } = cover;
  const covered = restingLots || stopLots;
  const place =
    restingLots === 0
      ? "waits at the desk"
      : run.mode === "PAPER"
        ? "rests in the paper account"
        : "rests at the exchange";
  const isExposed = problem !== null && (run.mode === "LIVE" || run.mode === "PAPER");
  return (
    <small className={isExposed ? "warning" : undefined}>
      {stop} {place}
      {covered < Math.abs(lots) && ` for ${quantityText(run, market, covered)}`}
      {isExposed && `: ${problem}`}
      {target}
    </small>
  );
}

function CloseDialog({ chosen: { agent, market }, onClose }: { chosen: HoldingView; onClose: () => void }): ReactNode {
  const { run, live, deskIndex, status } = useFlight();
  const [receipt, send] = useCommand(status.commands);
  const desk = live.now.desks[deskIndex];
  const held = desk.holdings?.find((each) => each.agent === agent && each.market === market);
  return (
    <Dialog dismissal="Back" title={`${marketText(run, market)} of ${agentText(agent)}`} onClose={onClose}>
      <div className="stack">
        <p>
          <b>
            {agentText(agent)} is {held ? sizeText(run, held) : "flat"}.
          </b>
          {held && <Protection holding={held} />}
        </p>
        <p>
          The desk closes the position at the market, within its limits, and cancels its stop and take-profit. The
          strategy keeps running and may enter again.
        </p>
        {held?.otherLeg !== undefined && (
          <p>This is one leg of a hedged pair, so the desk closes {marketText(run, held.otherLeg)} too.</p>
        )}
        <button
          className="button primary"
          disabled={held === undefined || (receipt !== undefined && receipt.state !== "failed")}
          onClick={() => send({ kind: "close", desk: desk.name, agent, market })}
        >
          {(held?.lots ?? 1) > 0 ? "Sell" : "Buy"} at the market
        </button>
        <Receipt status={receipt} />
        {status.phase === "paused" && <p className="warning">The run is paused. The order fills when it continues.</p>}
      </div>
    </Dialog>
  );
}

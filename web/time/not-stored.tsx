import { atTime } from "../session/address.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import type { ComponentType, ReactNode } from "react";

/** Whether a backtest's end is shown from its files, which have neither its orders nor its limits. */
export function showsStoredEnd({ run, past, status }: Flight): boolean {
  return run.isOnBars === true && past === undefined && status.can.includes("seek");
}

/** A view that needs a backtest's orders. It offers the replay that has them, since that runs the strategy's code. */
export function fromReplay(View: ComponentType): ComponentType {
  return function Replayed(): ReactNode {
    const flight = useFlight();
    const { live, isSeeking, go } = flight;
    if (!showsStoredEnd(flight)) return <View />;
    return (
      <div className="view single">
        <Panel title="Replay">
          <Empty title={isSeeking ? "Replaying the backtest" : "This view needs a replay"}>
            A backtest stores its trades and charts. Each order’s verdict and the use of the limits come from running
            the strategy again on the same data.
            <br />
            <button className="button replay" disabled={isSeeking} onClick={() => go(atTime(live.now.timeNs))}>
              Replay to the end
            </button>
          </Empty>
        </Panel>
      </div>
    );
  };
}

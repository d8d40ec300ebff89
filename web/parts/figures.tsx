import { moneyText, moneyTextIn } from "../format.ts";
import type { Money, RunInfo } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";

/** A gain or loss, with a sign and an arrow so that colour never stands alone. A unit after it is dropped. */
export function Profit({ value, run }: { value: Money; run?: RunInfo }): ReactNode {
  const decimal = value?.split(" ")[0];
  const amount = Number(decimal);
  return (
    <span className={`arrow ${amount > 0 ? "gain" : amount < 0 ? "loss" : "muted"}`}>
      {amount > 0 && "+"}
      {run === undefined ? moneyText(decimal) : moneyTextIn(run, decimal)}
    </span>
  );
}

export function Meter({ share, warnsFrom = 0.8 }: { share: number; warnsFrom?: number }): ReactNode {
  return (
    <span className={share >= warnsFrom ? "meter warning" : "meter"}>
      <i style={{ width: `${Math.max(0, Math.min(1, share)) * 100}%` }} />
    </span>
  );
}

export function FactList({ facts }: { facts: Readonly<Record<string, ReactNode>> }): ReactNode {
  return (
    <dl className="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** An entry of a chart's legend. */
export function Swatch({
  colour,
  dash,
  children,
}: {
  colour: string;
  dash?: number[];
  children: ReactNode;
}): ReactNode {
  return (
    <span className="swatch">
      {dash === undefined ? (
        <i style={{ background: `var(--${colour})` }} />
      ) : (
        <svg width="24" height="8" aria-hidden>
          <path d="M0 4H24" style={{ stroke: `var(--${colour})` }} strokeWidth="3" strokeDasharray={dash.join()} />
        </svg>
      )}{" "}
      {children}
    </span>
  );
}

import { clockText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { LinkMap } from "../network/link-map.tsx";
import { Panel } from "../parts/panel.tsx";
import type { Talk } from "../../src/runs/dashboard/swarm-state.ts";
import type { ReactNode } from "react";

/** Agents' messages on the map, and the latest one in words. */
export function SwarmMapPanel(): ReactNode {
  const { run, now } = useFlight();
  const { network, swarm } = now;
  if (network === undefined) return undefined;
  const onMap = new Set(network.residents.map(({ name }) => name));
  const latest = swarm?.talks
    .filter(({ from }) => onMap.has(from))
    .reduce<Talk | undefined>((a, b) => (a !== undefined && a.timeNs >= b.timeNs ? a : b), undefined);
  return (
    <Panel title="Map" note="Dots are messages, slowed down">
      <LinkMap network={network}>
        <p className="legend clip" title={latest?.text}>
          {latest ? (
            <>
              <span className="muted">
                {clockText(run, latest.timeNs)} to {latest.to}:
              </span>{" "}
              {latest.text}
            </>
          ) : (
            <span className="muted">No message has arrived yet.</span>
          )}
        </p>
      </LinkMap>
    </Panel>
  );
}

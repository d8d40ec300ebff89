import { labelText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { ClosePanelContext } from "../parts/panel.tsx";
import type { ComponentType, ReactNode } from "react";
import { Plus } from "lucide-react";

/** A share of the room, for a panel or for further tiles. The deck has columns, which have rows, which have panels or stacks of them. */
export type Tile<Name extends string> = readonly [share: number, content: Name | readonly Tile<Name>[]];

/** Lays out the panels that are open. A closed one costs nothing, and its neighbours take its room. */
export function Tiles<Name extends string>({
  layout,
  panels,
}: {
  layout: readonly Tile<Name>[];
  panels: Readonly<Record<Name, ComponentType>>;
}): ReactNode {
  const { address, go } = useFlight();
  const closed = namesIn(layout).filter((name) => address.closed?.split(",").includes(name));
  const setClosed = (names: readonly Name[]): void => go({ closed: names.join() || undefined });
  const contentOf = (content: Tile<Name>[1]): ReactNode => {
    if (typeof content !== "string") return content.map(tileOf);
    const Content: ComponentType = panels[content];
    return (
      <ClosePanelContext value={() => setClosed([...closed, content])}>
        <Content />
      </ClosePanelContext>
    );
  };
  const tileOf = (tile: Tile<Name>, index: number): ReactNode =>
    namesIn([tile]).some((name) => !closed.includes(name)) && (
      <div key={index} className="tile" style={{ flexGrow: tile[0] }}>
        {contentOf(tile[1])}
      </div>
    );
  return (
    <>
      <div className="view deck">{layout.map(tileOf)}</div>
      {closed.length > 0 && (
        <div className="toolbar row closed-panels">
          <small>Closed</small>
          {closed.map((name) => (
            <button
              key={name}
              className="button"
              aria-label={`Open ${labelText(name)}`}
              onClick={() => setClosed(closed.filter((other) => other !== name))}
            >
              <Plus size={14} />
              {labelText(name)}
            </button>
          ))}
        </div>
      )}
    </>
  );
}

function namesIn<Name extends string>(tiles: readonly Tile<Name>[]): Name[] {
  return tiles.flatMap(([, content]) => (typeof content === "string" ? [content] : namesIn(content)));
}

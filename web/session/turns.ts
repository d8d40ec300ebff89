import { type Connection, UNCONNECTED } from "./stream.ts";
import { paintingAtOnce } from "./painting-at-once.ts";
import { useLayoutEffect, useReducer, useState } from "react";
import { flushSync } from "react-dom";

/** The chart and the tables are drawn in every round. A number is the least time between two renderings, in milliseconds. */
export type Turn = "chart" | "tables" | number;

/** A part of the page that shows the run. */
interface Follower {
  readonly turn: Turn;
  readonly render: () => void;
  shown: Connection;
  dueMs: number;
}

const followers = new Set<Follower>();
let latest = UNCONNECTED;
let isDrawing = false;
let isUrgent = false;

/** The newest state of the run. It renders the component again only in its turn, so that no frame does all the work. */
export function useConnection(turn: Turn): Connection {
  const [, render] = useReducer((count: number) => count + 1, 0);
  const [follower] = useState((): Follower => ({ turn, render, shown: latest, dueMs: 0 }));
  useLayoutEffect(() => {
    followers.add(follower);
    wake();
    return () => void followers.delete(follower);
  }, []);
  follower.shown = latest;
  return latest;
}

/** Only the newest state is drawn, so a slow page does not fall behind the run. */
export function publish(next: Connection): void {
  isUrgent ||= !isRunning(latest) || !isRunning(next) || latest.live?.run !== next.live?.run;
  latest = next;
  wake();
}

function isRunning({ live, isOffline }: Connection): boolean {
  return live?.status.phase === "running" && !isOffline;
}

function wake(): void {
  if (isDrawing) return;
  isDrawing = true;
  void drawInTurns().finally(() => (isDrawing = false));
}

/** A round takes two frames. The first has the tables and one slow panel, so that the second needs no layout. */
async function drawInTurns(): Promise<void> {
  while (behind().length > 0) {
    await new Promise(requestAnimationFrame);
    const [slow] = behind()
      .filter(({ turn, dueMs }) => typeof turn === "number" && dueMs <= performance.now())
      .sort((a, b) => a.dueMs - b.dueMs);
    draw((follower) => follower.turn === "tables" || follower === slow);
    await new Promise(requestAnimationFrame);
    paintingAtOnce(() => draw(({ turn }) => turn === "chart"));
  }
}

function behind(): Follower[] {
  return [...followers].filter(({ shown }) => shown !== latest);
}

function draw(hasTurn: (follower: Follower) => boolean): void {
  const chosen = isUrgent ? behind() : behind().filter(hasTurn);
  isUrgent = false;
  flushSync(() => {
    for (const follower of chosen) {
      if (typeof follower.turn === "number") follower.dueMs = performance.now() + follower.turn;
      follower.render();
    }
  });
}

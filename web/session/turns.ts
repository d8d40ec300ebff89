import { type Connection, UNCONNECTED } from "./stream.ts";
import { paintingAtOnce } from "./painting-at-once.ts";
import { useLayoutEffect, useReducer, useState } from "react";
import { flushSync } from "react-dom";

/** What is live is drawn in every round. A number is the least time between two renderings, in milliseconds. */
type Turn = "live" | number;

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
export function useConnection(intervalMs: number): Connection {
  const [, render] = useReducer((count: number) => count + 1, 0);
  const [follower] = useState((): Follower => ({ turn: intervalMs, render, shown: latest, dueMs: 0 }));
  useLayoutEffect(() => join(follower), []);
  follower.shown = latest;
  return latest;
}

/** Calls `paint` now and in every round with news, until the returned function is called. */
export function followLive(paint: (connection: Connection) => void): () => void {
  const follower: Follower = { turn: "live", render: () => paint((follower.shown = latest)), shown: latest, dueMs: 0 };
  follower.render();
  return join(follower);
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

function join(follower: Follower): () => void {
  followers.add(follower);
  wake();
  return () => void followers.delete(follower);
}

function wake(): void {
  if (isDrawing) return;
  isDrawing = true;
  void drawInTurns().finally(() => (isDrawing = false));
}

/** A round takes two frames. The first paints what is live and needs no layout, and the second renders one other part. */
async function drawInTurns(): Promise<void> {
  while (behind().length > 0) {
    await new Promise(requestAnimationFrame);
    draw(({ turn }) => turn === "live");
    await new Promise(requestAnimationFrame);
    const [slow] = behind()
      .filter(({ turn, dueMs }) => turn !== "live" && dueMs <= performance.now())
      .sort((a, b) => a.dueMs - b.dueMs);
    draw((follower) => follower === slow);
  }
}

function behind(): Follower[] {
  return [...followers].filter(({ shown }) => shown !== latest);
}

function draw(hasTurn: (follower: Follower) => boolean): void {
  const chosen = isUrgent ? behind() : behind().filter(hasTurn);
  isUrgent = false;
  if (chosen.length === 0) return;
  paintingAtOnce(() =>
    flushSync(() => {
      for (const follower of chosen) {
        if (follower.turn !== "live") follower.dueMs = performance.now() + follower.turn;
        follower.render();
      }
    }),
  );
}

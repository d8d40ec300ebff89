import { type Connection, UNCONNECTED } from "./stream.ts";
import { paintingAtOnce } from "./painting-at-once.ts";
import { useLayoutEffect, useReducer, useState } from "react";
import { flushSync } from "react-dom";

/** Every second frame of a 60 Hz screen. */
const LIVE_MS = 25;
/** How long the live parts may keep another one waiting. */
const PATIENCE_MS = 250;

/** A part of the page that shows the run. */
interface Follower {
  readonly isLive: boolean;
  /** The least time between two renderings. */
  readonly intervalMs: number;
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
  const [follower] = useState((): Follower => ({ isLive: false, intervalMs, render, shown: latest, dueMs: 0 }));
  useLayoutEffect(() => join(follower), []);
  follower.shown = latest;
  return latest;
}

/** Calls `paint` now and about thirty times a second while there is news, until the returned function is called. */
export function followLive(paint: (connection: Connection) => void): () => void {
  const render = (): void => paint((follower.shown = latest));
  const follower: Follower = { isLive: true, intervalMs: LIVE_MS, render, shown: latest, dueMs: 0 };
  render();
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

/** A frame either paints all that is live, which needs no layout, or renders the one other part that has waited longest. */
async function drawInTurns(): Promise<void> {
  let wasLive = false;
  while (behind().length > 0) {
    const frameMs = await new Promise(requestAnimationFrame);
    const live = behind().filter(({ isLive }) => isLive);
    const slow = behind()
      .filter(({ isLive, dueMs }) => !isLive && dueMs <= frameMs)
      .sort((a, b) => a.dueMs - b.dueMs);
    // Where frames are rare, the live parts are due in every one.
    const isStarving: boolean = wasLive && slow.length > 0 && frameMs - slow[0].dueMs > PATIENCE_MS;
    wasLive = live.length > 0 && live.every(({ dueMs }) => dueMs <= frameMs) && !isStarving;
    draw(isUrgent ? behind() : wasLive ? live : slow.slice(0, 1), frameMs);
  }
}

function behind(): Follower[] {
  return [...followers].filter(({ shown }) => shown !== latest);
}

function draw(chosen: readonly Follower[], frameMs: number): void {
  isUrgent = false;
  if (chosen.length === 0) return;
  for (const follower of chosen) follower.dueMs = frameMs + follower.intervalMs;
  paintingAtOnce(() => flushSync(() => chosen.forEach(({ render }) => render())));
}

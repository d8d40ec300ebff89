import { type ReactNode, useState } from "react";

const DISMISSED_KEY = "tour-dismissed";

/** What each sentence points at. The styles put the sentence's number on that element. */
const STOPS = [
  {
    title: "The swarm",
    target: '[aria-label="Agents"]',
    text: "Six strategies share one account and its risk limits. One of them trades on tips from scouts in far cities.",
  },
  {
    title: "The cut link",
    target: '[aria-label="Map"]',
    text: "Every few minutes a cable is cut on purpose, first at 09:47. An alert names it, and the tips go round it if they can.",
  },
  {
    title: "The kill switch",
    target: ".kill",
    text: "It cancels every order and stops the swarm. Try it: you can resume afterwards.",
  },
] as const;

/** Tells a newcomer what the run of `npm start` is, and where to look. */
export function Tour(): ReactNode {
  const [isDismissed, setDismissed] = useState(() => localStorage.getItem(DISMISSED_KEY) !== null);
  if (isDismissed) return null;
  const dismiss = (): void => {
    localStorage.setItem(DISMISSED_KEY, "yes");
    setDismissed(true);
  };
  return (
    <section className="tour prose" aria-label="Tour">
      <h2>
        This is a simulated market, in which trading strategies meet delays and failures before they meet real money.
      </h2>
      <ol>
        {STOPS.map(({ title, target, text }) => (
          <li key={title}>
            <button onClick={() => show(target)}>{title}.</button> {text}
          </li>
        ))}
      </ol>
      <button className="button primary" onClick={dismiss}>
        Got it
      </button>
    </section>
  );
}

/** Scrolls to an element, which on a phone is out of sight, and moves the focus into it. */
function show(selector: string): void {
  const target = document.querySelector<HTMLElement>(selector);
  target?.scrollIntoView({ block: "nearest" });
  (target?.querySelector<HTMLElement>(".panel-body") ?? target)?.focus({ focusVisible: true });
}

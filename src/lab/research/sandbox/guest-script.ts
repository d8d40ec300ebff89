import { NO_PROFIT_TEXT } from "../../../agents/strategy/trade-log.ts";

/** The calls and fields of `agent` that pass to the real one as they are. */
export const CALLS = [
  "buy",
  "sell",
  "submit",
  "cancel",
  "cancelAll",
  "close",
  "setExits",
  "hedge",
  "target",
  "trades",
  "plot",
] as const;
export const FIELDS = ["equity", "cash", "orders", "late", "symbols", "isWarmingUp"] as const;

/**
 * The half of the proxy that runs inside the sandbox. The host trusts it no more than the strategy.
 * Bars and indicators come as arrays of numbers, which are faster than JSON and keep NaN.
 */
export const GUEST_SCRIPT = `
let host, file, state;
const markets = [], lives = [];

const only = (name) => new Proxy({}, {
  get(_, key) {
    if (typeof key === "string" && key !== "toJSON") throw new TypeError(name + "." + key + " is not available in research");
  },
});
const MARKET = only("market");

function encode(key) {
  const value = this[key];
  if (typeof value === "number") return Number.isFinite(value) ? value : { $number: String(value) };
  if (value === undefined) return { $undefined: true };
  if (Object(value) !== value || Array.isArray(value)) return value;
  const kind = Object.getPrototypeOf(value);
  if (kind === MARKET) return { $market: markets.indexOf(value) };
  if (kind === POINT) return { ...value };
  if (kind !== Object.prototype) throw new TypeError(key + ": expected plain data, found a function, a Map or the like");
  return value;
}
const decode = (key, value) => (key === "market" ? markets[value] : value);
function send(...call) {
  const answer = host(JSON.stringify(call, encode));
  if (typeof answer === "string") return JSON.parse(answer, decode);
  return typeof answer === "object" ? new Float64Array(answer) : answer;
}

const marketAt = (at) => (markets[at] ??= Object.freeze({ __proto__: MARKET, symbol: send("symbol", at) }));
function barsOf(n, at) {
  const bars = [];
  while (at < n.length)
    bars.push({
      market: marketAt(n[at++]), openMs: n[at++], closeMs: n[at++],
      open: n[at++], high: n[at++], low: n[at++], close: n[at++], volume: n[at++],
      fundingRate: known(n[at++]), fundingPaid: known(n[at++]),
    });
  return bars;
}

const known = (number) => (isNaN(number) ? undefined : number);

// The function of a series may be asked about an earlier close, of which only the host has the values.
let isComputing = false;
let hasActed = false;
const POINT = { valueOf() { return this.value; }, toString() { return String(this.value); } };
const names = new WeakMap();
const numberOf = (given) => (POINT.isPrototypeOf(given) ? given.value : given);
function pointOf(lines, values, from = 0, step = 1) {
  const point = { __proto__: POINT };
  for (let j = 0; j < lines.length; j++) point[lines[j]] = values[from + j * step];
  return point;
}
function viewOf(name, lines, sent) {
  const ask = (question, term) => send("series", name, question, names.get(term) ?? term);
  const isSent = () => sent?.now !== undefined && !isComputing;
  const ago = (bars) => pointOf(lines, ask("ago", bars));
  const view = {
    __proto__: {
      __proto__: POINT, ago,
      line: (line) => viewOf([name[0], line], ["value"]),
      crossedAbove: (other) => ask("crossedAbove", other)[0] === 1,
      crossedBelow: (other) => ask("crossedBelow", other)[0] === 1,
      get ageMs() { return ask("ageMs")[0]; },
    },
    get isReady() { return isSent() ? sent.isReady : ask("isReady")[0] === 1; },
    get previous() { return isSent() ? sent.previous : ago(1); },
  };
  for (const line of lines) Object.defineProperty(view, line, { enumerable: true, get: () => (isSent() ? sent.now : ago(0))[line] });
  names.set(view, name);
  return view;
}

const agent = {
  get state() { state.isUsed = true; return state.value; },
  set state(value) { state.isUsed = true; state.value = value; },
  history: (...given) => barsOf(send("history", ...given), 0),
  holding(market) {
    const n = send("holding", market);
    return {
      qty: n[0], entryPrice: n[1], value: n[2], stopPrice: known(n[3]), profitPrice: known(n[4]), stopQty: n[5],
      entryMs: known(n[6]), barsHeld: n[7], entries: n[8], bestPrice: known(n[9]), gain: n[10],
      tag: n.length > 11 ? String.fromCharCode.apply(null, n.subarray(11)) : undefined,
    };
  },
};
for (const name of ${JSON.stringify(CALLS)})
  agent[name] = (...given) => {
    hasActed ||= name !== "trades";
    return send(name, ...given);
  };
const NO_PROFIT = { get() { throw new TypeError(${JSON.stringify(NO_PROFIT_TEXT)}); } };
agent.trades = (...given) => send("trades", ...given).map((trade) => Object.defineProperty(trade, "profit", NO_PROFIT));
agent.plot = (name, value) => send("plot", name, numberOf(value));
for (const name of ${JSON.stringify(FIELDS)}) Object.defineProperty(agent, name, { get: () => send(name) });
Object.freeze(Object.setPrototypeOf(agent, only("agent")));

delete Math.random;
const UtcDate = Date;
globalThis.Date = function (ms) {
  if (typeof ms !== "number") throw new TypeError("new Date: expected milliseconds");
  return new UtcDate(ms);
};
UtcDate.prototype.constructor = Date;
// In Node, a change to these would also reach the desk.
for (const shared of [Math, Number, Object, Array]) Object.freeze(shared);

export function open(door, exported) {
  [host, file] = [door, exported];
  if (typeof file.default !== "function") throw new TypeError("expected export default defineAgent(...)");
  send("bars", file.bars);
}

export function create(json) {
  const given = JSON.parse(json);
  const [market, ...offered] = given.markets.map(
    ([at, symbol]) => (markets[at] ??= Object.freeze({ __proto__: MARKET, symbol })),
  );
  const views = [];
  const declare = (name) => (...terms) => {
    const [compute] = name === "series" ? terms.splice(1, 1) : [];
    const named = terms.map((term) => (names.has(term?.source) ? { ...term, source: names.get(term.source) } : term));
    const sent = { lines: send("indicator", name, ...named), compute };
    return viewOf([views.push(sent) - 1, null], sent.lines, sent);
  };
  const indicators = { __proto__: only("indicators"), ...Object.fromEntries(given.indicators.map((name) => [name, declare(name)])) };
  const handlers = file.default({ __proto__: only("setup"), market, markets: offered, indicators, parameters: {} });
  send("handlers", ...Object.keys(handlers ?? {}));
  lives.push({ handlers, views, state: { value: {}, isUsed: false } });
}

export function forget(life) {
  const kept = lives[life].state;
  if (kept.value?.constructor !== Object) kept.value = {};
  for (const key of Object.keys(kept.value)) delete kept.value[key];
}

export function compute(buffer) {
  const n = new Float64Array(buffer);
  isComputing = true;
  const result = numberOf(lives[n[0]].views[n[1]].compute(barsOf(n, 2)[0]));
  isComputing = false;
  send("computed", result);
}

export function step(buffer) {
  const n = new Float64Array(buffer);
  const life = lives[n[0]];
  let at = 1;
  for (let i = 0; i < life.views.length; i++) {
    const sent = life.views[i];
    sent.isReady = n[at++] === 1;
    sent.now = pointOf(sent.lines, n, at, 2);
    sent.previous = pointOf(sent.lines, n, at + 1, 2);
    at += 2 * sent.lines.length;
  }
  state = life.state;
  const bars = barsOf(n, at);
  hasActed = false;
  const returned = life.handlers.onBars ? life.handlers.onBars(agent, bars) : life.handlers.onBar(agent, bars[0]);
  // The guard's rule: a file that passes here must not fail on a desk.
  if (returned !== undefined && !(hasActed && typeof returned === "number"))
    throw new TypeError("it returned " + String(returned) + "; a handler returns nothing");
  if (state.isUsed) send("state", state.value);
}
`;

// A tiny broker with play money and made-up prices. It lists the share ACME, takes limit orders, and can only be polled.
// It forgets its account when it ends, and any key will do.
//   --port 8150
//   --night-in 30      its market closes for the first minute of each day; this sets its clock to 30 seconds before that
//   --hide-answer 2    it carries out the second order, and never answers that request
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { parseArgs } from "node:util";

/** @typedef {{ symbol: string, ref: string, side: string, shares: number, limit: number }} NewOrder */
/** @typedef {NewOrder & { id: number, done: number, state: string }} Order */

const DAY_MS = 86_400_000;
const NIGHT_MS = 60_000;
const COMMISSION = 0.25;

const text = /** @type {const} */ ({ type: "string" });
const { values: options } = parseArgs({ options: { port: text, "night-in": text, "hide-answer": text } });
const nightIn = options["night-in"];
const aheadMs = nightIn === undefined ? 0 : DAY_MS - (Date.now() % DAY_MS) - 1_000 * Number(nightIn);
const now = () => Date.now() + aheadMs;
const isOpen = (ms = now()) => ms % DAY_MS >= NIGHT_MS;
const cents = (/** @type {number} */ amount) => Math.round(100 * amount) / 100;
const midAt = (/** @type {number} */ ms) => cents(100 + 3 * Math.sin(ms / 4e6) + 1.2 * Math.sin(ms / 10_000));
const quote = () => ({ isOpen: isOpen(), bid: cents(midAt(now()) - 0.01), ask: cents(midAt(now()) + 0.01) });

const account = { number: `TINY-${process.pid}`, cash: 10_000, shares: { ACME: 0 } };
/** @type {Order[]} */
const orders = [];
/** @type {{ at: string }[]} */
const trades = [];
const working = () => orders.filter(({ state }) => state === "working");

function match() {
  for (const order of isOpen() ? working() : []) {
    const { id, ref, side, shares, limit } = order;
    const sign = side === "buy" ? 1 : -1;
    const price = side === "buy" ? quote().ask : quote().bid;
    if (sign * (price - limit) > 0) continue;
    account.cash = cents(account.cash - sign * shares * price - COMMISSION);
    account.shares.ACME += sign * shares;
    Object.assign(order, { done: shares, state: "filled" });
    const trade = { id: trades.length + 1, order: id, ref, side, shares, price, commission: COMMISSION };
    trades.push({ ...trade, at: new Date(now()).toISOString() });
  }
}

/** @param {NewOrder} order @returns {string | undefined} why it is refused */
function refusalOf({ symbol, side, shares, limit }) {
  if (symbol !== "ACME" || !Number.isInteger(shares) || shares < 1 || !(limit > 0)) return "not a valid order";
  if (!isOpen()) return "the market is closed";
  const held = working().filter((order) => order.side === side);
  const cost = held.reduce((sum, order) => sum + order.shares * order.limit + COMMISSION, shares * limit + COMMISSION);
  if (side === "buy") return cost > account.cash ? "not enough cash" : undefined;
  return held.reduce((sum, order) => sum + order.shares, shares) > account.shares.ACME
    ? "not enough shares"
    : undefined;
}

/** @param {URLSearchParams} query */
function candles(query) {
  const [step, from, to] = ["step", "from", "to"].map((name) => Number(query.get(name)));
  const rows = [];
  for (let t = Math.ceil(from / step) * step; t < Math.min(to, now()) && rows.length < 1_000; t += step) {
    const endMs = Math.min(t + step, now());
    const mids = [0, 0.25, 0.5, 0.75, 1].map((share) => midAt(t + share * (endMs - t)));
    if (isOpen(endMs - 1))
      rows.push({ t, o: mids[0], h: Math.max(...mids), l: Math.min(...mids), c: mids[4], v: step });
  }
  return rows;
}

/** @param {URL} url @returns {unknown} undefined if there is no such thing */
function read({ pathname, searchParams }) {
  const [, what, name] = pathname.split("/");
  if (what === "clock") return { now: new Date(now()).toISOString() };
  if (what === "account") return account;
  if (what === "refs") return orders.find(({ ref }) => ref === name);
  if (name !== "ACME") return undefined;
  if (what === "shares") return { opens: "00:01", closes: "00:00" };
  if (what === "quotes") return quote();
  if (what === "working") return working();
  if (what === "trades") return trades.filter(({ at }) => Date.parse(at) >= Number(searchParams.get("since")));
  return what === "candles" ? candles(searchParams) : undefined;
}

/** @param {import("node:http").IncomingMessage} request @returns {Promise<[number, unknown] | undefined>} */
async function answer(request) {
  const url = new URL(request.url ?? "/", "http://broker");
  if (request.headers.authorization === undefined) return [401, "no key"];
  if (request.method === "POST") {
    const order = /** @type {NewOrder} */ (await json(request));
    const refusal = refusalOf(order);
    if (refusal !== undefined) return [422, refusal];
    const id = orders.push({ ...order, id: orders.length + 1, done: 0, state: "working" });
    match();
    return id === Number(options["hide-answer"]) ? undefined : [201, { id }];
  }
  if (request.method === "DELETE") {
    const order = working().find(({ id }) => url.pathname === `/orders/${id}`);
    return order === undefined ? [409, "the order is not working"] : [200, Object.assign(order, { state: "canceled" })];
  }
  const body = read(url);
  return body === undefined ? [404, "not found"] : [200, body];
}

setInterval(match, 100);
const server = createServer((request, response) => {
  answer(request).then(
    (reply) => reply && response.writeHead(reply[0]).end(reply[0] < 300 ? JSON.stringify(reply[1]) : reply[1]),
    (/** @type {unknown} */ error) => response.writeHead(400).end(String(error)),
  );
});
server.listen(Number(options.port ?? 8150), "127.0.0.1", () => {
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  process.stdout.write(`The tiny broker listens at http://127.0.0.1:${port}\n`);
});

// The least that answers a quote with a signed order: no book, no checks, no record.
// Usage: ADDRESS usdm|spot http|socket DISTANCE
import { createHmac } from "node:crypto";
import { request } from "node:http";

const [address, product, way, distance] = process.argv.slice(2);
const { BINANCE_API_KEY: apiKey = "", BINANCE_API_SECRET: secret = "" } = process.env;
const [rest, api, feed] =
  product === "usdm" ? ["/fapi/v1", "/ws-fapi/v1", "/public/stream"] : ["/api/v3", "/ws-api/v3", "/stream"];
const open = (path: string): WebSocket => new WebSocket(address.replace("http", "ws") + path);
const sign = (text: string): string => createHmac("sha256", secret).update(text).digest("hex");
const options = { method: "POST", headers: { "X-MBX-APIKEY": apiKey } };
const orders = way === "socket" ? open(api) : undefined;
let lastBid: number | undefined;

function order(price: string): void {
  const timestamp = Date.now();
  const query = `price=${price}&quantity=0.002&side=BUY&symbol=BTCUSDT&timeInForce=IOC&timestamp=${timestamp}&type=LIMIT`;
  if (orders === undefined) {
    request(`${address}${rest}/order?${query}&signature=${sign(query)}`, options, (answer) => answer.resume()).end();
    return;
  }
  const terms = { price, quantity: "0.002", side: "BUY", symbol: "BTCUSDT", timeInForce: "IOC", type: "LIMIT" };
  const params = { apiKey, ...terms, timestamp, signature: sign(`apiKey=${apiKey}&${query}`) };
  orders.send(JSON.stringify({ id: timestamp, method: "order.place", params }));
}

open(`${feed}?streams=btcusdt@bookTicker`).addEventListener("message", ({ data }) => {
  const bid = Number((JSON.parse(String(data)) as { data: { b: string } }).data.b);
  if (lastBid !== undefined && bid !== lastBid) order(String(bid - Number(distance)));
  lastBid = bid;
});

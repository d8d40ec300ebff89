// The least that answers a quote with a signed order: no book, no checks, no record. Usage: ADDRESS fetch|http|synced
import { createHmac } from "node:crypto";
import { fsyncSync, openSync, writeSync } from "node:fs";
import { request } from "node:http";

const [address, way] = process.argv.slice(2);
const { BINANCE_API_KEY: key = "", BINANCE_API_SECRET: secret = "" } = process.env;
const options = { method: "POST", headers: { "X-MBX-APIKEY": key } };
const journal = way === "synced" ? openSync("bare.journal", "w") : undefined;
let lastBid = Infinity;

function order(): void {
  const query = `symbol=BTCUSDT&side=BUY&type=LIMIT&timeInForce=IOC&price=59900&quantity=0.002&timestamp=${Date.now()}`;
  if (journal !== undefined) {
    writeSync(journal, query, 0);
    fsyncSync(journal);
  }
  const url = `${address}/fapi/v1/order?${query}&signature=${createHmac("sha256", secret).update(query).digest("hex")}`;
  if (way === "fetch") void fetch(url, options).then((answer) => answer.json());
  else request(url, options, (answer) => answer.resume()).end();
}

const socket = new WebSocket(`${address.replace("http", "ws")}/public/stream?streams=btcusdt@bookTicker`);
socket.addEventListener("message", ({ data }) => {
  const bid = Number((JSON.parse(String(data)) as { data: { b: string } }).data.b);
  if (bid > lastBid) order();
  lastBid = bid;
});

import { chmodSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RunsFolder } from "../testing/recorded-run.ts";
import { Access, secretIn } from "./access.ts";

const host = "127.0.0.1:80";
const access = new Access({ address: "127.0.0.1", family: "IPv4", port: 80 });
const authorization = `Bearer ${access.url.split("=").at(-1)}`;

test.each([
  ["a command without a token", "POST", {}, "token"],
  ["a command with a wrong token", "POST", { authorization: `${authorization.slice(0, -1)}é` }, "token"],
  ["a command from another origin", "POST", { authorization, origin: "http://127.0.0.1:81" }, "Origin"],
  ["a read by a sandboxed page", "GET", { origin: "null" }, "Origin"],
  ["a read under another host name", "GET", { host: "localhost.example" }, "Host"],
  ["a read embedded in another site", "GET", { "sec-fetch-site": "cross-site" }, "other sites"],
])("%s is refused", (_, method, headers, reason) => {
  expect(access.refusal({ method, headers: { host, ...headers } })).toContain(reason);
});

test.each(["127.0.0.1", "0.0.0.0"])("at %s reading needs the cookie, which does not allow commands", (address) => {
  const open = new Access({ address, family: "IPv4", port: 80 });
  const headers = { host, cookie: `other=1; ${open.cookie}` };
  expect(open.refusal({ method: "GET", headers: { host } })).toContain("token");
  expect(open.refusal({ method: "GET", headers })).toBeUndefined();
  expect(open.refusal({ method: "POST", headers })).toContain("token");
});

test("a token outlasts a restart at the same port, unless others can read its secret", () => {
  using runs = new RunsFolder();
  const token = (port: number): string =>
    new URL(new Access({ address: "127.0.0.1", family: "IPv4", port }, secretIn(runs.path)).url).hash;
  const first = token(80);
  expect(token(80)).toBe(first);
  expect(token(81)).not.toBe(first);
  chmodSync(join(runs.path, ".dashboard-secret"), 0o644);
  expect(token(80)).not.toBe(first);
});

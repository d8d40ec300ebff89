import { expect, test } from "vitest";
import { proxyFor, readProxySettings } from "./proxy-settings.ts";

test.each([
  ["", "api.x.test", true],
  ["x.test", "API.x.test", false],
  ["a.test, *.x.test", "api.x.test", false],
  ["x.test", "box.test", true],
  ["x.test:443", "x.test", false],
  ["x.test:80", "x.test", true],
  ["*", "x.test", false],
  ["x.test", "127.0.0.1", false],
  ["127.0.0.1:80", "127.0.0.1", true],
])("with NO_PROXY=%s, %s goes through the proxy: %s", (NO_PROXY, host, isProxied) => {
  const settings = readProxySettings({ http_proxy: "proxy.test:3128", NO_PROXY });
  const proxy = settings && proxyFor(settings, { host, port: 443, isSecure: true });
  expect(proxy?.origin).toBe(isProxied ? "http://proxy.test:3128" : undefined);
});

test.each(["socks5://me:canary@proxy.test", "http://me:canary%@proxy.test", "http://me:canary@"])(
  "%s is refused and not repeated",
  (HTTPS_PROXY) => {
    expect(() => readProxySettings({ HTTPS_PROXY })).toThrow(/^HTTPS_PROXY: expected(?!.*canary)/);
  },
);

import { afterEach, expect, test, vi } from "vitest";
import { hasSecret, withoutKnownSecrets, withoutSecretFields } from "./find-secrets.ts";

afterEach(() => void vi.unstubAllEnvs());

test.each([
  'export const API_SECRET = "made-up";',
  "const apiKey: string = 'made-up';",
  'const password = env["DB_PASSWORD"] ?? "made-up";',
  'KEY = os.getenv("NEWS_API_KEY", "made-up")',
  'settings = {"bot_token": "made-up"}',
  'const KEY = "made1up2made3up4made5up6";',
  'fetch("https://me:made-up@news.example/")',
  "fetch(`https://news.example/?q=${symbol}&apikey=made-up`)",
  '{ to: { kind: "webhook",\n url: "https://alerts.example/made-up" } }',
  "members: { a: { set: { api_key: made-up } } }",
])("%s has a secret", (text) => {
  expect(hasSecret(text, { isYaml: text.startsWith("members") })).toBe(true);
});

test.each([
  "const apiKey = env.NEWS_API_KEY;",
  'api_key = os.environ["NEWS_API_KEY"]',
  'const keyVariable = { apiKey: "NEWS_API_KEY" };',
  'if (password === "") throw new Error("no password");',
  "fetch(`https://${user}:${password}@news.example/?apikey=${key}`)",
  'const token = "0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2", key = "BTCUSDT";',
  '{ to: { kind: "webhook", url: env.HOOK } }',
])("%s has none", (text) => {
  expect(hasSecret(text, { isYaml: false })).toBe(false);
});

test("a known secret is also left out as an address spells it", () => {
  vi.stubEnv("NEWS_TOKEN", "nw+Tok3n/77==");
  expect(withoutKnownSecrets("GET /v1/nw%2BTok3n%2F77%3D%3D failed")).toBe("GET /v1/[secret] failed");
});

test("settings lose their recipients, keys and passwords, and nothing else", () => {
  vi.stubEnv("NEWS_TOKEN", "from-the-environment");
  vi.stubEnv("TRADESWARM_KEY_FILE", "/etc/desk/keys");
  const settings = {
    escalation: [
      { to: { kind: "webhook", url: "https://alerts.example/a" } },
      { to: { kind: "command", command: ["page", "me"] } },
      { to: { kind: "slack" } },
    ],
    parameters: { apiKey: "abc", key: 32, token: "ETH", feed: "from-the-environment", file: "/etc/desk/keys" },
    stream: "wss://me:made-up@feed.example/ws?depth=5&token=made-up-too",
    command: "tradeswarm run a.ts --set apiKey=made-up --set key=32 --queue redis://:made-up-too@host",
  };
  expect(withoutSecretFields(settings)).toEqual({
    escalation: [
      { to: { kind: "webhook", url: "[secret]" } },
      { to: { kind: "command", command: ["[secret]"] } },
      { to: { kind: "slack" } },
    ],
    parameters: { apiKey: "[secret]", key: 32, token: "ETH", feed: "[secret]", file: "/etc/desk/keys" },
    stream: "wss://[secret]@feed.example/ws?depth=5&token=[secret]",
    command: "tradeswarm run a.ts --set apiKey=[secret] --set key=32 --queue redis://[secret]@host",
  });
  expect(withoutKnownSecrets("<p>from-the-environment</p>")).toBe("<p>[secret]</p>");
  expect(withoutSecretFields(withoutSecretFields(settings))).toEqual(withoutSecretFields(settings));
});

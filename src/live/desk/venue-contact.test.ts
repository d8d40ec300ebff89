import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, onTestFinished, test } from "vitest";

import { DeskFolder } from "./desk-folder.ts";
import { readContact, writeContact } from "./venue-contact.ts";

test("the venues' contact file can be read back, and an invalid one is named", () => {
  const path = mkdtempSync(join(tmpdir(), "venue-contact-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const folder = new DeskFolder(path);
  expect(() => readContact(folder)).toThrow("is no desk's folder");
  const venues = [{ name: "XSIM", symbols: ["ACME"] }];
  const contact = { desk: "alpha", key: "k", address: { host: "127.0.0.1", port: 4700 }, venues };
  writeContact(folder, contact);
  expect(readContact(folder)).toEqual(contact);
  writeFileSync(folder.file("venues.json"), JSON.stringify({ ...contact, venues: ["XSIM"] }));
  expect(() => readContact(folder)).toThrow("venues.json cannot be understood; the desk writes it anew when it starts");
});

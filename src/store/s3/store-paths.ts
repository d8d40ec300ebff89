import { existsSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { join, relative, resolve, sep } from "node:path";
import { UserError } from "../../core/errors.ts";

// Commands only see local files. `s3://bucket/key` is read at `s3-mirror/bucket/key` in the staging folder, and written
// at `s3-outbox-ID/bucket/key`. A path therefore tells its URL, even in a manifest from another machine.

const SCHEME = "s3://";
const STAGED = /[\\/]s3-(?:mirror|outbox(-[\da-f]{8}))[\\/](.+)/s;

/** An object of this name marks a folder whose upload has not finished. */
export const INCOMPLETE = ".incomplete";

export function isStoreUrl(value: unknown): value is `s3://${string}` {
  return typeof value === "string" && value.startsWith(SCHEME);
}

/** The bucket, then the parts of the key. @throws {UserError} unless each is safe as a file name */
export function partsOf(url: string): string[] {
  if (/^s3:\/\/(?:[^/]*@|[^/]*:.*@)/s.test(url))
    throw new UserError("an s3:// URL takes no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  const parts = url.slice(SCHEME.length).replace(/\/$/, "").split("/");
  if (isStoreUrl(url) && /^[\w.-]+$/.test(parts[0]) && !parts.some((part) => /^\.{0,2}$|[\\\p{Cc}]/u.test(part)))
    return parts;
  throw new UserError(`expected s3://bucket/path without empty parts, "." or "..", found ${JSON.stringify(url)}`);
}

export function urlOf(parts: readonly string[]): string {
  return SCHEME + parts.join("/");
}

export function stagingFolder(): string {
  const folder = resolve(process.env["TRADESWARM_STAGING"] ?? join(homedir(), ".tradeswarm", "staging"));
  return existsSync(folder) ? realpathSync(folder) : folder;
}

export function mirrorPath(url: string): string {
  return join(stagingFolder(), "s3-mirror", ...partsOf(url));
}

/** The URL that a staged path stands for; undefined for any other path. */
export function storeUrlOf(path: string): string | undefined {
  const key = STAGED.exec(resolve(path))?.[2];
  return key === undefined ? undefined : urlOf(key.split(/[\\/]/));
}

/** Makes a new name unique among the machines that write to a store. Empty for a path outside an outbox. */
export function writerSuffix(path: string): string {
  return STAGED.exec(resolve(path))?.[1] ?? "";
}

/** Replaces the staged paths in a text by their URLs. */
export function withStoreUrls(text: string): string {
  if (!/s3-(?:mirror|outbox)/.test(text)) return text;
  const prefixes = [stagingFolder(), relative(".", stagingFolder())].map((folder) =>
    folder === "" ? "" : (folder + sep).replaceAll(/[^\w/]/g, "\\$&"),
  );
  return text.replaceAll(new RegExp(`(?:${prefixes.join("|")})s3-(?:mirror|outbox-[\\da-f]{8})[\\\\/]`, "g"), SCHEME);
}

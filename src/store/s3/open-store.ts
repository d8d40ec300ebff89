import { accessSync, constants, mkdirSync } from "node:fs";
import { UserError } from "../../core/errors.ts";
import { withOptionalPackages } from "../optional-package.ts";
import type { ObjectStore } from "./object-store.ts";
import { stagingFolder } from "./store-paths.ts";

/** Opens the store that the environment names. @throws {UserError} */
export async function openStore(
  log: (text: string) => void = (text) => void process.stderr.write(`${text}\n`),
): Promise<ObjectStore> {
  const packages = ["@aws-sdk/client-s3", "@aws-sdk/lib-storage"];
  const loaded = await withOptionalPackages("s3://", packages, () => import("./object-store.ts"));
  try {
    mkdirSync(stagingFolder(), { recursive: true, mode: 0o700 });
    accessSync(stagingFolder(), constants.W_OK);
  } catch (error) {
    throw new UserError(`s3:// needs a writable folder in TRADESWARM_STAGING: ${(error as Error).message}`);
  }
  return new loaded.ObjectStore(log);
}

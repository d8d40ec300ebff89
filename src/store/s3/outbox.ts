import { randomBytes } from "node:crypto";
import { type Dirent, globSync, mkdirSync, readdirSync, readlinkSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { ExitCode, UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../bounded-read.ts";
import { syncName } from "../durable-name.ts";
import type { ObjectStore } from "./object-store.ts";
import { INCOMPLETE, partsOf, stagingFolder, urlOf } from "./store-paths.ts";

// No bucket's name starts with @.
const STORE_FILE = "@store";
const LOCK_FILE = "@lock";
const RUN_FOLDER = /^.*?\/\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ[^/]*(?=\/)/;

/** What one command writes for a store. It stays on disk until all of it has been uploaded. */
export class Outbox implements Disposable {
  readonly folder: string;
  readonly storeName: string;
  readonly #lock: DatabaseSync;

  /** @throws {Error} if another process has it */
  private constructor(folder: string, storeName: string) {
    this.folder = folder;
    this.storeName = storeName;
    // SQLite has Node's only file lock. Unlike a pid, it stays right after a reboot and between containers.
    this.#lock = new DatabaseSync(join(folder, LOCK_FILE));
    this.#lock.exec("BEGIN EXCLUSIVE");
  }

  static create(store: ObjectStore): Outbox {
    const folder = join(stagingFolder(), `s3-outbox-${randomBytes(4).toString("hex")}`);
    mkdirSync(folder);
    const outbox = new Outbox(folder, store.name);
    writeFileSync(join(folder, STORE_FILE), store.name, { flush: true });
    for (const path of [join(folder, STORE_FILE), folder]) syncName(path);
    return outbox;
  }

  /** The outboxes of commands that were killed or could not upload. Each is locked until the next is taken. */
  static *abandoned(): Generator<Outbox> {
    const files = globSync(`s3-outbox-*/${STORE_FILE}`, { cwd: stagingFolder() }).map((name) =>
      join(stagingFolder(), name),
    );
    const createdMs = (file: string): number => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    // The oldest first, so that the newest version of a file stays.
    for (const file of files.sort((a, b) => createdMs(a) - createdMs(b))) {
      try {
        using outbox = new Outbox(dirname(file), boundedFile(file, BytesMax.note).toString());
        yield outbox;
      } catch {
        // Its command is running, or has just finished.
      }
    }
  }

  [Symbol.dispose](): void {
    if (this.#lock.isOpen) this.#lock.close();
  }

  pathOf(url: string): string {
    const path = join(this.folder, ...partsOf(url));
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  /** Uploads and removes it. Safe to repeat after a failure. @returns the URLs of its files @throws {UserError} */
  async send(store: ObjectStore): Promise<string[]> {
    const urls: string[][] = [];
    try {
      for (const bucket of readdirSync(this.folder).filter((name) => !name.startsWith("@")))
        urls.push(await uploadFolder(store, { path: join(this.folder, bucket), url: urlOf([bucket]) }));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      throw new UserError(`${error.message}\nThe files are kept in ${this.folder}; send them with tradeswarm upload`, {
        exitCode: ExitCode.failed,
      });
    }
    rmSync(join(this.folder, STORE_FILE));
    this.#lock.close();
    rmSync(this.folder, { recursive: true, force: true });
    return urls.flat();
  }
}

/** Uploads each run folder as a whole, and moves `latest` last. @returns the URLs of the files */
export async function uploadFolder(
  store: ObjectStore,
  folder: { readonly path: string; readonly url: string },
): Promise<string[]> {
  const entries = entriesBelow(folder.path).map((entry) => {
    const path = join(entry.parentPath, entry.name);
    return { entry, path, url: [folder.url, ...relative(folder.path, path).split(sep)].join("/") };
  });
  const files = entries.filter(
    ({ path }) => statSync(path, { throwIfNoEntry: false })?.isFile() === true && !path.endsWith(".partial"),
  );
  for (const [run, group] of Map.groupBy(files, ({ url }) => RUN_FOLDER.exec(url)?.[0])) {
    const upload = async (): Promise<void> => {
      for (const { path, url } of group) await store.upload(path, url);
    };
    // A file that is added to an existing run must not hide that run.
    await (run === undefined || group.length === 1 ? upload() : whileIncomplete(store, run, upload));
  }
  for (const { entry, path, url } of entries)
    if (entry.isSymbolicLink() && entry.name === "latest")
      await store.write(url, readlinkSync(path).replaceAll(sep, "/"));
  return files.map(({ url }) => url);
}

/** Readers refuse the folder until `upload` has succeeded. */
export async function whileIncomplete<Result>(
  store: ObjectStore,
  folder: string,
  upload: () => Promise<Result>,
): Promise<Result> {
  await store.write(`${folder}/${INCOMPLETE}`, "");
  const result = await upload();
  await store.remove(`${folder}/${INCOMPLETE}`);
  return result;
}

/** Node's recursive listing would follow `latest`. */
function entriesBelow(folder: string): Dirent[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? entriesBelow(join(folder, entry.name)) : entry,
  );
}

import { existsSync, rmSync } from "node:fs";
import { type DeskFolder, replaceFile } from "../desk/desk-folder.ts";
import { UserError } from "../../core/errors.ts";

const FILE = ".duration-over";

/** Tells the standby of a rehearsal that its leader has ended as planned, and needs no successor. */
export class RehearsalEnd {
  readonly #path: string;

  constructor(folder: DeskFolder) {
    this.#path = folder.file(FILE);
  }

  get hasCome(): boolean {
    return existsSync(this.#path);
  }

  /** The leader calls it before it gives up the lead. A disk that fails must not keep it from ending. */
  announce(log: (text: string) => void): void {
    try {
      replaceFile(this.#path, "");
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      log(`${error.message}; the standby will take over`);
    }
  }

  /** Before a rehearsal is continued. */
  forget(): void {
    rmSync(this.#path, { force: true });
  }
}

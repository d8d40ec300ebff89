import { onTestFinished } from "./side-by-side.ts";

let prefixesGiven = 0;

/** An exchange's keys in the environment, for the length of a test. Tests share it, so each has a prefix of its own. */
export class OwnKeys {
  /** For a venue's `keys`. */
  readonly prefix = `LOCAL${++prefixesGiven}`;

  constructor() {
    onTestFinished(() => this.#clear());
  }

  set(keys: { readonly key: string; readonly secret: string; readonly passphrase?: string | undefined }): void {
    this.#clear();
    process.env[`${this.prefix}_API_KEY`] = keys.key;
    process.env[`${this.prefix}_API_SECRET`] = keys.secret;
    if (keys.passphrase !== undefined) process.env[`${this.prefix}_API_PASSPHRASE`] = keys.passphrase;
  }

  #clear(): void {
    for (const part of ["KEY", "SECRET", "PASSPHRASE"])
      Reflect.deleteProperty(process.env, `${this.prefix}_API_${part}`);
  }
}

/** One problem in a user's input, and its position. */
export interface Problem {
  /** Dotted path of the value, such as `venues[0].instruments[1].tick`; empty for the whole input. */
  readonly path: string;
  /** The problem, with the expected and the actual value. */
  readonly message: string;
  readonly line?: number;
  readonly column?: number;
}

/** Exit codes of the command line. */
export const ExitCode = { ok: 0, failed: 1, usage: 2, inconclusive: 3, interrupted: 130 } as const;
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

/**
 * An error that a user can fix: bad configuration, a bad file, a wrong argument. It lists every problem at once. A
 * bug in this program is an `InvariantError` instead.
 */
export class UserError extends Error {
  override readonly name: string = "UserError";
  readonly problems: readonly Problem[];
  readonly exitCode: ExitCode;

  constructor(message: string, options: { problems?: readonly Problem[]; exitCode?: ExitCode } = {}) {
    super(message);
    this.problems = options.problems ?? [];
    this.exitCode = options.exitCode ?? ExitCode.usage;
  }

  /** The message, then each problem on its own line: `12:5 venues[0].tick: expected …, found …`. */
  describe(): string {
    const lines = this.problems.map(({ path, message, line, column }) => {
      const place = line === undefined ? "" : `${line}:${column ?? 1} `;
      return `  ${place}${path === "" ? "" : `${path}: `}${message}`;
    });
    return [this.message, ...(this.message.endsWith(lines.join("\n")) ? [] : lines)].join("\n");
  }
}

/** Throws an error on to a program, which may show only its `message`: that then has the problems too. */
export function throwDescribed(error: unknown): never {
  if (error instanceof UserError) error.message = error.describe();
  throw error;
}

/** The message of whatever was thrown. A connection that has failed at several addresses has only those of its attempts. */
export function errorMessage(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return error.errors.map(errorMessage).join(", ");
  return error instanceof Error ? error.message : String(error);
}

/** The message of whatever was thrown, followed by the problems that a `UserError` lists. */
export function errorText(error: unknown): string {
  return error instanceof UserError ? error.describe() : errorMessage(error);
}

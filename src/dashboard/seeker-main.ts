// The entry point of a `SeekerProcess`.
import { errorText } from "../core/errors.ts";
import type { RunLocation } from "./playback/playback.ts";
import type { Seek } from "./seeker.ts";
import { Seeker } from "./seeker.ts";
import { avoidCompilerFault } from "../loading/compiler-fault.ts";

avoidCompilerFault();

export type SeekAnswer = { readonly json: string | undefined } | { readonly error: string };

const seeker = new Seeker(JSON.parse(process.argv[2]) as RunLocation);
const answer = (message: SeekAnswer): void => void process.send?.(message);

process.on("disconnect", () => process.exit());
process.on("message", (seek: Seek) => {
  seeker.seek(seek).then(
    (json) => answer({ json }),
    (error: unknown) => answer({ error: errorText(error) }),
  );
});

/** A script for `--import` that makes the launcher believe that it runs under an old Node. Its child does not load this. */
export const OLD_NODE = `Object.defineProperty(process, "versions", { value: { ...process.versions, node: "20.1.0" } });`;

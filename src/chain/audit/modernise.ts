const ARGUMENT = String.raw`\(((?:[^()]|\((?:[^()]|\([^()]*\))*\))*)\)`;
const PATH = String.raw`(?<![\w.)\]])\w+(?:\.\w+|\[[^\]\n]*\]|\([^()\n]*\))*`;

/**
 * Rewrites the most common spellings of Solidity 0.4 to 0.7 as 0.8 has them, keeping each line in place. That is enough
 * for many small contracts. The others fail to compile, and need a compiler of their time.
 */
export function modernise(text: string): string {
  const returnsBoolOnly = !/\(\s*bool\s+\w+\s*,[^;{]*\)\s*=/.test(text);
  const modern = text
    .split(/(?=\bcontract\s+\w)/)
    .map((part) => {
      const name = /^contract\s+(\w+)/.exec(part)?.[1];
      return name === undefined ? part : part.replace(new RegExp(String.raw`\bfunction +${name}\b`), "constructor");
    })
    .join("")
    .replaceAll(
      /\bfunction *\( *\)([^;{]*)\{/g,
      (_, rest: string) => `fallback() external${rest.replace(/\b(public|external)\b/, "")}{`,
    )
    .replaceAll(
      /\b(function\s+\w+|constructor)(\s*\([^)]*\))([^;{]*)/g,
      (_, head: string, list: string, rest: string) => {
        const hasVisibility = head === "constructor" || /\b(public|external|internal|private)\b/.test(rest);
        return `${head}${list}${hasVisibility ? "" : " public "}${rest}`
          .replace(/\bconstant\b/, "view")
          .replaceAll(/(\bstring\b|\bbytes\b|\])(?!\s*(memory|storage|calldata|\[))/g, "$1 memory ");
      },
    )
    .replaceAll(/\bthrow\b/g, "revert()")
    .replaceAll(/\bnow\b/g, "block.timestamp")
    .replaceAll(/\bsuicide\(/g, "selfdestruct(")
    .replaceAll(/\bthis\.balance\b/g, "address(this).balance")
    .replaceAll(/\b(uint\d*)\(-1\)/g, "type($1).max")
    .replaceAll(/\baddress +payable\b/g, "address")
    .replaceAll(new RegExp(String.raw`\bselfdestruct${ARGUMENT}`, "g"), "selfdestruct(payable($1))")
    .replaceAll(
      new RegExp(String.raw`(${PATH})(\.(?:send|transfer)${ARGUMENT})`, "g"),
      (call, to: string, rest: string) => (rest.includes(",") ? call : `payable(${to})${rest}`),
    )
    .replaceAll(new RegExp(String.raw`\.value${ARGUMENT}(?=\()`, "g"), "{value: $1}")
    .replaceAll(/(\.call(?:\{[^}]*\})?)\(\)/g, '$1("")');
  return returnsBoolOnly ? unwrapCallResults(modern) : modern;
}

/** In 0.4 a low-level call yields a bool, and since then a pair: the call moves into a statement of its own. */
function unwrapCallResults(text: string): string {
  const use = String.raw`(?<=[;{}]\s*)((?:(?:if|require|assert) *\(|bool \w+ *=)[!( ]*)`;
  return text.replaceAll(
    new RegExp(String.raw`(?=\w)${use}(${PATH}\.(?:delegate)?call(?:\{[^}]*\})?${ARGUMENT})`, "g"),
    (_, head: string, call: string, _data: string, offset: number) =>
      `(bool ok$${offset},) = ${call}; ${head}ok$${offset}`,
  );
}

// The secrets that a text gives away by its own shape. Nothing here asks the process, so the engine can use it.

/** What is stored in the place of a secret. */
export const LEFT_OUT = "[secret]";

/** How the name of a field, a variable or a parameter ends if it holds a key. `ciphertext` is that of an Ethereum key store. */
export const NAME: string = String.raw`(?:ciphertext|secret(?:[_-]?(?:access[_-]?)?key)?|(?:api|private)[_-]?key|(?:api|access|auth|bot)[_-]?token|passw(?:or)?d|passphrase|mnemonic)`;
/** These names are also those of harmless things, such as a coin, so the value must look random too. */
export const VAGUE_NAME = "(?:key|token)";
export const RANDOM: string = String.raw`(?!0x[\da-f]{40}\b)(?=[\w+/=.:-]*\d)(?=[\w+/=.:-]*[a-z])[\w+/=.:-]{20,}`;

/** The first group of each is the secret. These hold in any text. */
export const SHAPES: readonly RegExp[] = [
  /\b[a-z][a-z\d+]{1,11}:\/\/((?![$]?\{)[^\s/@"'`]*[^\s/@"'`}])@/gi,
  /[?&][\w-]{0,40}(?:key|token|secret|passw(?:or)?d|sig|signature|auth|credential)=(?![$]?\{)([^\s&#"'`]+)/gi,
  /(?:hooks\.slack\.com\/services|discord(?:app)?\.com\/api\/webhooks)\/([\w/-]{8,})/g,
  /(?<!\d)(\d{8,12}:[\w-]{35})(?![\w-])/g,
  /(?<![\w-])((?:sk|xox[abp])-(?=[\w-]*\d)[\w-]{20,}|AKIA[A-Z\d]{16}|ghp_\w{30,})/g,
  /\bBearer ([\w+/=.-]{12,})/g,
  /-----BEGIN [A-Z ]*PRIVATE KEY-----([^-]+)/g,
];
/** A setting as a command has it, such as `--set apiKey=…`. */
export const SETTINGS: readonly RegExp[] = [
  new RegExp(String.raw`${NAME}=(?!\d+(?:\s|$))([^\s"']+)`, "gi"),
  new RegExp(`${VAGUE_NAME}=(${RANDOM})`, "gi"),
];

export function withoutSecretShapes(text: string): string {
  let rest = text;
  for (const pattern of [...SHAPES, ...SETTINGS])
    rest = rest.replaceAll(pattern, (match, secret: string) => {
      const at = match.lastIndexOf(secret);
      return match.slice(0, at) + LEFT_OUT + match.slice(at + secret.length);
    });
  return rest;
}

/** What to do about an error answer that is due to the user's country; undefined for any other. */
export function regionAdvice({ status, text }: { readonly status: number; readonly text: string }): string | undefined {
  const isBlocked = status === 451 || (status === 403 && /(?:your|restricted) (?:country|region|location)/i.test(text));
  if (isBlocked)
    return "the exchange does not serve the country that this machine or its proxy is in. In the US try kraken, coinbase, okxus or binanceus, and in Europe kraken or myokx";
  const isUnknownToOkx = /"code":\s*"50119"/.test(text);
  if (isUnknownToOkx)
    return "OKX knows a key only in the region of its account. The exchange is myokx for Europe (EEA), okxus for the US, and okx elsewhere";
  return undefined;
}

/** Foreign text as one line that cannot move a terminal's cursor, change its colours or reverse its direction. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, " ");
}

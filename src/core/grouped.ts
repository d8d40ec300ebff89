/** 1234567.891 as 1,234,567.891, without a locale. */
export function grouped(text: string): string {
  const [whole, fraction] = text.split(".");
  const withCommas = whole.replace(/\B(?=(\d{3})+$)/g, ",");
  return fraction === undefined ? withCommas : `${withCommas}.${fraction}`;
}

/** For money: two decimals, or more where those would hide the amount, as in BTC. */
export function decimalsToShow(amount: number): number {
  const size = Math.abs(amount);
  return size < 1e-9 ? 2 : Math.max(2, 1 - Math.floor(Math.log10(size)));
}

export function countText(count: number): string {
  return grouped(String(count));
}

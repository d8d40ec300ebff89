/** The failure of a pager that has got a page without a new row, although more should follow. Going on might never end. */
export function repeatedPage(): Error {
  return new Error("the exchange repeats a page, so the list is incomplete");
}

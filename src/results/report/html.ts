/** A browser would break a line at its hyphens. */
const DATE = /\b\d{4}-\d\d-\d\d\b/g;

/** Text as it stands in a page. */
export function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}

/** A table of text, which scrolls by itself if it is too wide. Its head is left out where all of it is empty. */
export function tableOf(head: readonly string[], rows: readonly (readonly string[])[], align?: "left"): string {
  const line = (cells: readonly string[], tag: "th" | "td"): string =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell).replaceAll(DATE, "<time>$&</time>")}</${tag}>`).join("")}</tr>`;
  const titled = head.some((cell) => cell !== "") ? `<thead>${line(head, "th")}</thead>` : "";
  return scrolling(
    `<table${align === undefined ? "" : ` class="${align}"`}>${titled}<tbody>${rows.map((row) => line(row, "td")).join("")}</tbody></table>`,
  );
}

/** Keeps something wide from widening the page. */
export function scrolling(html: string): string {
  return `<div class="scrolls">${html}</div>`;
}

/** A whole HTML document. Only the title is escaped. */
export function pageOf({ title, style, body }: Readonly<Record<"title" | "style" | "body", string>>): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
</head>
<body>
${body}
</body>
</html>
`;
}

import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";

import { settled, violations, WAIT_MS } from "./harness.ts";

export const PHONE = { width: 390, height: 844 };

export function panel(page: Page, name: string): Locator {
  return page.getByRole("region", { name, exact: true });
}

export function button(page: Page, name: string | RegExp): Locator {
  return page.getByRole("button", { name, exact: true });
}

export async function shows(locator: Locator, text: RegExp): Promise<void> {
  await expect.poll(() => locator.innerText(), { timeout: WAIT_MS }).toMatch(text);
}

export async function press(page: Page, key: string): Promise<void> {
  await page.keyboard.press(key);
  await settled(page);
}

export async function holdEnter(page: Page, until: RegExp): Promise<void> {
  await page.keyboard.down("Enter");
  await shows(page.getByRole("dialog"), until);
  await page.keyboard.up("Enter");
}

/** What lies beyond the window's right edge, needs scrolling sideways, or is a figure that does not fit its cell. */
export function overflowing(page: Page): Promise<string[]> {
  return page.evaluate(`[document.documentElement, ...document.querySelectorAll(".app *")]
    .filter((each) => !each.closest("svg, .chart, .clip, .text, .mapped") && each.checkVisibility())
    .filter((each) => {
      const holds = each.matches("html, td, th") || getComputedStyle(each).overflowX === "auto";
      return each.getBoundingClientRect().right > innerWidth + 1 || (holds && each.scrollWidth > each.clientWidth + 1);
    })
    .map((each) => each.outerHTML.slice(0, 160))`);
}

/** Narrows the page to a phone, whose first screen must begin with the P&L and then this panel. */
export async function expectPhoneDeck(page: Page, first: string): Promise<void> {
  await page.setViewportSize(PHONE);
  await settled(page);
  const [main, profit, positions] = await Promise.all(
    [page.getByRole("main"), page.locator(".pnl"), panel(page, first)].map(
      async (each) => (await each.boundingBox()) ?? expect.unreachable("it is not shown"),
    ),
  );
  expect(main.height).toBeGreaterThan(0.72 * PHONE.height);
  expect(profit.y).toBeLessThan(main.y);
  expect(positions.y + positions.height).toBeLessThan(main.y + main.height);
  expect(positions.y).toBeLessThan((await panel(page, "Price").boundingBox())?.y ?? 0);
  expect(await overflowing(page)).toEqual([]);
  expect(await violations(page)).toEqual([]);
}

export async function shownEvent(page: Page): Promise<number> {
  return Number((await page.locator(".event").innerText()).replaceAll(/\D/g, ""));
}

/**
 * The texts of which a part is hidden at a side: by an element that does not scroll, or by the window.
 * A text may be shortened if a tooltip has all of it.
 */
export function cutTexts(page: Page): Promise<string[]> {
  return page.evaluate(`(() => {
    const isCut = (node) => {
      const range = document.createRange();
      range.selectNode(node);
      const { left, right } = range.getBoundingClientRect();
      for (let box = node.parentElement; box !== document.documentElement; box = box.parentElement) {
        const { display, overflowX, contain } = getComputedStyle(box);
        if (display === "contents") continue;
        if (overflowX === "auto") return false;
        const edges = box.getBoundingClientRect();
        const hides = overflowX !== "visible" || /strict|content/.test(contain);
        if (hides && (left < edges.left - 1 || right > edges.right + 1)) return true;
      }
      return left < -1 || right > innerWidth + 1;
    };
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const nodes = [];
    while (walker.nextNode()) nodes.push(walker.currentNode);
    return nodes
      .filter(({ data, parentElement }) => data.trim() !== "" && parentElement.checkVisibility())
      .filter(({ data, parentElement }) => !parentElement.closest("[title]")?.title.includes(data.trim()))
      .filter(isCut)
      .map(({ data }) => data);
  })()`);
}

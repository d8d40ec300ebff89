import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";

import { settled, WAIT_MS } from "./harness.ts";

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

export async function shownEvent(page: Page): Promise<number> {
  return Number((await page.locator(".event").innerText()).replaceAll(/\D/g, ""));
}

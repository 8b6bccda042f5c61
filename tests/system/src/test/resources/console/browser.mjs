// SPDX-License-Identifier: Apache-2.0
// The browser's side of ConsoleBrowserTest. With $CONSOLE_SCREENSHOTS set, it saves screenshots in that directory.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";

const { CHROMIUM, CONSOLE_LINK, CONSOLE_SCREENSHOTS, HOSTILE, PATH } = process.env;
const { origin } = new URL(CONSOLE_LINK);
const tools = `${homedir()}/.cache/tidemark/browser/`;
const executablePath =
  CHROMIUM ??
  PATH.split(":")
    .map((directory) => `${directory}/chromium`)
    .find(existsSync);
assert(executablePath && existsSync(tools), "Chromium or Playwright is missing: run build/install-browser");

const { chromium } = createRequire(tools)("playwright-core");
const browser = await chromium.launch({
  executablePath,
  args: ["--disable-gpu", "--disable-quic", "--disable-sync", "--disable-background-networking"],
});
const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
const faults = [];
page.setDefaultTimeout(60_000);
page.on("pageerror", (error) => faults.push(error.stack));
page.on("request", (request) => request.url().startsWith(`${origin}/`) || faults.push(request.url()));
page.on("console", (message) => /Content Security|Trusted/.test(message.text()) && faults.push(message.text()));

const see = (text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const follow = (name) => page.getByRole("link", { name, exact: true }).last().click();
const appears = (selector) => page.waitForFunction((wanted) => globalThis.document.querySelector(wanted), selector);

async function check(name) {
  if (CONSOLE_SCREENSHOTS) await page.screenshot({ path: `${CONSOLE_SCREENSHOTS}/${name}.png` });
  assert.equal(await page.locator("main img").count(), 0, "text became markup");
  assert.doesNotMatch(await page.locator("main").innerText(), /undefined|NaN|\[object/);
  assert.deepEqual(faults, []);
}

async function timed(what, action) {
  const start = performance.now();
  await action();
  console.log(`${what}: ${Math.round(performance.now() - start)} ms`);
}

async function killAndAwaitMap(broker) {
  const row = `[data-broker="${broker}"]`;
  await appears(`${row} .leader`);
  await timed(`From the kill of broker ${broker} until the map shows new leaders`, async () => {
    console.log(`kill ${broker}`);
    await appears(`.map:has(${row} .lagging):not(:has(${row} .leader))`);
  });
}

async function recordsStayExact() {
  await follow("Topics");
  await follow("orders");
  await see("4 records");
  for (const row of await page.locator(".record summary").all()) await row.press("Enter");
  const blocks = await page.locator("pre").allTextContents();
  assert(blocks.includes(HOSTILE) && blocks.includes(`${HOSTILE}: ${HOSTILE}`));
  assert(blocks.includes('{\n  "id": 9223372036854775807,\n  "note": "a, \\u202e{b}"\n}'));
  await see("as int64: -9223372036854775807");
  await see("truncated");
  await check("records");
  await page.getByLabel("Partition").fill("6");
  await see("must be a whole number from 0 to 5");
}

async function everyViewRenders() {
  const expected = {
    Partitions: "High watermark",
    Configuration: "retention.ms",
    Protection: "Checklist",
    "Consumer groups": HOSTILE,
    [HOSTILE]: "9,223,372,036,854,775,807",
    Quorum: "Raft address",
    Mirrors: "No link copies",
    Backups: "Restorable until",
  };
  for (const [link, text] of Object.entries(expected)) {
    await follow(link);
    await see(text);
    await check(link === HOSTILE ? "group" : link);
  }
  await follow("Protection");
  await see("Site loss");
}

async function failures() {
  await page.goto(origin);
  await see("This page needs the console's link");
  await page.goto(CONSOLE_LINK);
  await see("The cluster is healthy");
  assert.doesNotMatch(page.url(), /token/);
  await recordsStayExact();
  await everyViewRenders();

  await follow("Replica map");
  await page.locator(".map .cell").first().press("ArrowRight");
  await see("orders-1 is in sync");
  // Broker 1 is also the console's only bootstrap address.
  await killAndAwaitMap(1);
  await page.keyboard.press("ArrowRight");
  await see("orders-2 is under-replicated");
  await recordsStayExact();
  await follow("Consumer groups");
  await see(HOSTILE);
  await follow("Overview");
  await see("is down or unreachable");
  await check("degraded");

  console.log("kill 2");
  await see("The cluster has no active controller");
  await see("Quorum has no leader");
  await page.locator(".stats > div", { hasText: "Offline" }).getByText("–").waitFor();
  await check("no-controller");
  console.log("kill 3");
  await see("The cluster is unreachable");
  await check("unreachable");
}

async function large() {
  await page.goto(CONSOLE_LINK);
  await see(HOSTILE);
  await see("You are not authorized to see this");
  await check("denied");
  await timed("Opening the map of 10,000 partitions", async () => {
    await page.goto(`${origin}/#/map`);
    await appears('[data-key="events-100/0"]');
  });
  assert.equal(await page.locator(".map .cell").count(), 3000);
  await timed("The next page", async () => {
    await page.locator(".pager a[href]").click();
    await appears('[data-key="events-105/0"]');
  });
  await killAndAwaitMap(1);
  await check("large");
  await page.locator("[name=problems]").check();
  await see("1–500 of 4,900");
  await page.locator("[name=q]").fill("events-199");
  await appears('[data-key="events-199/0"]');
  await check("large-filtered");
}

async function aStuckGroupNamesItsTransaction() {
  await follow("Consumer groups");
  await see("billing");
  await check("groups-held");
  await follow("billing");
  await see("blocks 51 offsets of orders-0 at 3");
  await see("The group has no members, and");
  await check("group-stuck");
  await follow(HOSTILE);
  await see("orders [0]");
  await check("transactions");
  await follow("orders");
  await see("Last stable 3 · High watermark 54");
  for (const row of await page.locator(".record summary").all()) await row.press("Enter");
  const blocks = await page.locator("pre").allTextContents();
  assert(blocks.includes(JSON.stringify({ note: HOSTILE, state: "REFUNDED" }, null, 2)));
  assert(blocks.includes('{\n  "grams": 75\n}'));
  await see("Not decoded with schema 3: the registry does not have schema 3");
  await check("records-decoded");
}

async function aSearchPausesStopsAndCompletes() {
  await follow("Search");
  await see("Enter a key");
  await page.locator("[name=text]").fill("refunded");
  await see("Complete · 1 match in 3 records");
  await see("1 record could not be decoded");
  await see("Open transactions block the newest records");
  await see("Offsets after the last stable offset: 51.");
  await check("search-decoded");

  await page.goto(`${origin}/#/topic?name=clicks&tab=search&text=item/1`);
  await see(/Paused at \d+% · 50 matches/);
  // The next step gets no response, so the search is running when it is stopped.
  await page.route("**/api/search*", () => {});
  await page.getByRole("button", { name: "Continue" }).click();
  await see(/Searching at/);
  const cancelled = page.waitForEvent("requestfailed", (request) => request.url().includes("api/search"));
  await page.getByRole("button", { name: "Stop" }).click();
  await cancelled;
  await page.unroute("**/api/search*");
  await page.getByRole("button", { name: "Continue" }).click();
  await see(/Paused at \d+% · 100 matches/);
  await check("search-paused");

  await timed("Searching 20,000 records", async () => {
    await page.locator("[name=key]").fill("user-19999");
    await see("Complete · 1 match in 20,000 records");
  });
  await page.locator("[name=lastOffset]").fill("19,999");
  await page.waitForURL(/lastOffset/);
  await see("Complete · 1 match");
  await page.locator("[name=since]").pressSequentially("01312026");
  await page.getByText("Complete").waitFor({ state: "hidden" });
  await check("search-date-only");
  await page.locator("[name=since]").fill("2020-01-31T10:00:01");
  await page.locator("[name=firstOffset]").fill("x");
  await see("firstOffset must be a whole number");
  await check("search-invalid");
}

async function tablesFit() {
  const cutOff = await page
    .locator(".scroll:has(> .list)")
    .evaluateAll((boxes) => boxes.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.innerText));
  assert.deepEqual(cutOff, [], "a table is wider than the window");
}

async function aGroupWithoutACommitIsNotHealthy() {
  await page.goto(`${origin}/#/groups`);
  await see("Up to 1");
  await page.getByLabel("Sort by").selectOption("lag");
  await page.locator("tbody tr:first-child", { hasText: "billing" }).waitFor();
  await tablesFit();
  await check("groups-by-lag");
  await page.goto(`${origin}/#/topic?name=dead`);
  await follow("Groups");
  await see("Up to 1");
  assert.equal(await page.locator("tbody tr").count(), 1);
  await check("topic-groups");
  await follow(HOSTILE);
  await see("has no commit yet in dead-0 at 0");
  await see("dead [0, 1]");
  await page.getByRole("cell", { name: "127.0.0.1", exact: true }).waitFor();
  await tablesFit();
  await check("group-without-commit");
}

async function saved(button, name) {
  const started = page.waitForEvent("download");
  await page.getByRole("button", { name: button }).click();
  const download = await started;
  assert.equal(download.suggestedFilename(), name);
  return readFileSync(await download.path(), "utf8");
}

async function aRecordIsShownAndSavedWhole() {
  await follow("dead-0 at 0");
  await page.locator(".record summary").click();
  await see("as int64: 4711");
  await check("record-cut");
  await follow("Show or download the whole record");
  await see(`Caused by: ${HOSTILE}`);
  const value = `<html>${HOSTILE.repeat(1000)}</html>`;
  assert((await page.locator("pre").allTextContents()).includes(value));
  assert.equal(await saved("Download the value", "dead-0-0.bin"), value);
  assert.equal(atob(JSON.parse(await saved("Download the record", "dead-0-0.json")).keyBase64), HOSTILE);
  await check("record-whole");
}

async function aTailShowsNewRecords() {
  await page.goto(`${origin}/#/topic?name=dead&from=live`);
  await see("Waiting for new records");
  console.log("write to partition 1");
  await page.locator('[data-key="1/0"] summary').click();
  await see("Paused while a record is open");
  console.log("write to partition 0");
  await page.locator('[data-key="1/0"] summary').click();
  await see("Live · 2 records");
  await check("live");
}

async function records() {
  await page.setViewportSize({ width: 1280, height: 1000 });
  await page.goto(CONSOLE_LINK);
  await aStuckGroupNamesItsTransaction();
  await aSearchPausesStopsAndCompletes();
  await aGroupWithoutACommitIsNotHealthy();
  await aRecordIsShownAndSavedWhole();
  await aTailShowsNewRecords();
}

async function standby() {
  await page.goto(CONSOLE_LINK);
  await appears('[data-route="mirrors"] .badge.good');
  await see("The cluster is healthy");
  await tablesFit();
  await check("standby");
  console.log("kill 1");
  await see("Link dr is not copying everything");
  await see("impaired");
  assert(await page.getByText("The cluster is healthy").isHidden());
  await check("standby-without-source");
}

async function sites() {
  const site = (name, state) =>
    page.locator("tr", { hasText: name }).first().getByText(state, { exact: true }).waitFor();
  await page.goto(CONSOLE_LINK);
  await see("primary");
  await site("west", "In sync");
  await tablesFit();
  await check("sites");
  console.log("kill 1");
  console.log("kill 3");
  await site("east", "Down");
  await see("under-replicated");
  assert(await page.getByText("The cluster is healthy").isHidden());
  await check("site-down");
  await follow("Replica map");
  await appears('[data-broker="2"] .leader');
  await check("site-down-map");
}

try {
  await { failures, large, records, standby, sites }[process.argv[2]]();
} catch (error) {
  console.log(faults, (await page.locator("main").innerText()).slice(0, 2000));
  throw error;
} finally {
  await browser.close();
}

// SPDX-License-Identifier: Apache-2.0
// Formats numbers, times and payloads. No function here rounds an offset or a number in a record.

/** @typedef {string} Long a 64-bit integer in decimal */

export const UNKNOWN = "–";
const GROUPED = new Intl.NumberFormat("en-US");
const JSON_INDENT_MAX = 16;

/** @param {Long | number | undefined} value */
export function count(value) {
  return value === undefined ? UNKNOWN : GROUPED.format(BigInt(value));
}

/** @param {number} value @param {string} noun */
export function plural(value, noun) {
  return `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/** @param {Long | number | undefined} value */
export function bytes(value) {
  if (value === undefined) return UNKNOWN;
  const power = Math.floor(Math.log2(Math.max(1, Number(value))) / 10);
  return power === 0 ? `${value} B` : `${(Number(value) / 1024 ** power).toFixed(1)} ${"KMGTPE"[power - 1]}iB`;
}

/** @param {Long | undefined} millis */
export function duration(millis) {
  if (millis === undefined) return UNKNOWN;
  const seconds = Math.max(0, Number(millis)) / 1000;
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 120) return `${seconds.toFixed(seconds < 10 ? 1 : 0)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

/** UTC to the millisecond, or the number itself if it is no date. @param {Long | number} millis */
export function timestamp(millis) {
  const date = new Date(Number(millis));
  return date.getTime() >= 0 ? date.toISOString().replace("T", " ").replace("Z", "") : String(millis);
}

/** UTC to the second. @param {Long | number} millis */
export function time(millis) {
  return `${timestamp(millis).replace(/\.\d+$/, "")} UTC`;
}

/** Leaves a leading identifier such as min.insync.replicas alone. @param {string} text */
export function capitalize(text) {
  return text.replace(/^[a-z](?=[a-z-]*( |$))/, (letter) => letter.toUpperCase());
}

/** Turns BAD_WRITE into "Bad write". @param {string} constant */
export function words(constant) {
  return capitalize(constant.toLowerCase().replaceAll("_", " "));
}

/** Escapes characters that are invisible or reorder the text around them. @param {string} text */
export function visible(text) {
  return text.replace(
    /(?![\t\n\r])[\p{Cc}\p{Bidi_Control}\u200b\ufeff]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Indents JSON and leaves other text alone. It moves only white space, as parsing would round. @param {string} text */
export function indentJson(text) {
  try {
    if (typeof JSON.parse(text) !== "object") return text;
  } catch {
    return text;
  }
  let depth = 0;
  const newline = () => `\n${"  ".repeat(Math.min(depth, JSON_INDENT_MAX))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "}" || token === "]") {
      depth--;
      return newline() + token;
    }
    if (token === "{" || token === "[") depth++;
    if (token === "{" || token === "[" || token === ",") return token + newline();
    return token === ":" ? ": " : token.trim();
  });
}

/** Lines of position, 16 bytes and their ASCII characters. @param {string} hex */
export function hexDump(hex) {
  const lines = (hex.match(/.{1,32}/g) ?? []).map((line, index) => {
    const ascii = line.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16))).replace(/[^ -~]/g, ".");
    return `${(index * 16).toString(16).padStart(4, "0")}  ${line.replace(/../g, "$& ").padEnd(48)} ${ascii}`;
  });
  return lines.join("\n");
}

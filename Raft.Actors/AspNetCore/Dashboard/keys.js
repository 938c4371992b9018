// Reads keys of the store, and says how the page may show and change them.

import { ask } from "./access.js";
import { brief, count } from "./dom.js";

export const TIMEOUT_MS = 8000;

/**
 * The time limit at a node that is cut off, by its slow clock. It ends before the others elect a leader, to which the
 * node would send the request after a healing.
 */
export const CUT_OFF_TIMEOUT = "250ms";

/**
 * @typedef {{name: string, origin: string, applied: number, timeoutMs: number, isCutOff: boolean}} Target a node for
 *   requests. Its timeoutMs is longer in slow motion.
 */

/** The address of a key, with parameters. */
export function urlOf(node, key, ...parameters) {
  const query = [...parameters, ...node.isCutOff ? [`timeout=${CUT_OFF_TIMEOUT}`] : []].join("&");
  return `${node.origin}/v1/kv/${encodeURIComponent(key)}${query && "?"}${query}`;
}

/** The beginning of a key, with marks for the spaces that one would not see. */
export const keyText = (key, most) => brief(key, most).replace(/^ +| +$| {2,}/g, (spaces) => "␣".repeat(spaces.length));

/** Why there is no request for a key, or null. A browser removes dots from the path, and the web server refuses NUL. */
export const keyProblem = (key) => key === "." || key === ".." ? `A browser cannot send the key ${key}.`
  : key.includes("\0") ? "A path cannot have a key with a NUL byte. Use a client of etcd for it." : null;

/** The JSON of a response; null if there is no such key. Throws an error with the reason of any other refusal. */
export async function read(url, timeoutMs = TIMEOUT_MS) {
  const answer = await ask(url, { signal: AbortSignal.timeout(timeoutMs) });
  const body = await answer.json();
  if (!answer.ok && answer.status !== 404)
    throw Object.assign(new Error(body.detail ?? `Refused with ${answer.status}.`), { status: answer.status });
  return answer.ok ? body : null;
}

/** A key with its value and its details; null if there is none. */
export async function readKey(node, key, ...parameters) {
  if (keyProblem(key))
    throw new Error(keyProblem(key));
  const item = await read(urlOf(node, key, ...parameters), node.timeoutMs);
  const details = item && await read(urlOf(node, key, "details", ...parameters), node.timeoutMs);
  // If the key changes between the two reads, a write with the index of the value is refused.
  return item && { ...details, ...item };
}

/** Whether this node has a key. It asks no other node; false if it cannot tell. */
export const hasKey = (node, key) => read(`${node.origin}/v1/kv?consistency=stale&prefix=${encodeURIComponent(key)}&limit=1`)
  .then((page) => page.items[0]?.key === key).catch(() => false);

/** A page of the keys with a prefix, as this node has them, and their number. */
export async function readPage(node, prefix, after, limit) {
  const url = `${node.origin}/v1/kv?consistency=stale&prefix=${encodeURIComponent(prefix)}`;
  const page = await read(`${url}&limit=${limit}${after ? `&after=${encodeURIComponent(after)}` : ""}`);
  const isAll = !after && !page.more && !page.omitted;
  const total = isAll ? page.items.length : (await read(`${url}&count`))?.count;
  return { ...page, total };
}

/** The values of a key before this one, the latest first, and whether the store has dropped earlier ones. */
export async function readHistory(node, item, most) {
  const earlier = [];
  try {
    for (let last = item; earlier.length < most && last.index > 1;) {
      last = await read(urlOf(node, item.key, `revision=${last.index - 1}`), node.timeoutMs);
      if (!last)
        break;
      earlier.push(last);
    }
    return { earlier, isCompacted: false };
  } catch (error) {
    without(410)(error);
    return { earlier, isCompacted: true };
  }
}

/** Whether a field of one line keeps every character of a text. */
export const fitsField = (text) => text !== undefined && !/(?!\t)\p{Cc}/u.test(text);

/** Why the page does not replace the value of an item, or null. */
export const whyReadOnly = (item) =>
  item.value === undefined ? "is not text"
    : !fitsField(item.value) ? "has several lines or control characters"
      : item.lease ? "has a TTL, which a write would remove" : null;

/** The beginning of a value. One that is not text is shown in Base64. */
export const shown = (item, most) =>
  item.value !== undefined ? brief(item.value, most) : `${brief(item.valueBase64, most)} (Base64)`;

/** How many keys a list shows, of how many. */
export const howMany = (listed, total, more) =>
  total === undefined ? `${count(listed)}${more ? " of more" : ""} keys`
    : `${listed < total ? `${count(listed)} of ` : ""}${count(total)} ${total === 1 ? "key" : "keys"}`;

/** A time, with the two largest units. */
export function duration(ms) {
  const seconds = Math.max(0, Math.ceil(ms / 1000));
  const parts = [[Math.floor(seconds / 86400), "d"], [Math.floor(seconds / 3600) % 24, "h"],
    [Math.floor(seconds / 60) % 60, "min"], [seconds % 60, "s"]];
  const first = parts.findIndex(([number]) => number > 0);
  return first < 0 ? "0 s" : parts.slice(first, first + 2).filter(([number]) => number > 0).map((part) => part.join(" ")).join(" ");
}

const without = (status) => (error) => {
  if (error.status !== status)
    throw error;
  return null;
};

// The form and the table of the key-value store. Requests go to a node that answers, the page's own first.

import { ask } from "./access.js";
import { brief, byId, count, el, setText, set } from "./dom.js";

const LISTED = 100;
const TIMEOUT_MS = 8000;
// The shown characters of a key and a value: in the table, and in the result of a request.
const IN_TABLE = 96;
const IN_SENTENCE = 48;

export class Store {
  /**
   * @param {() => {name: string, origin: string, applied: number}[]} alive the nodes that answer, the preferred one first
   * @param {(items: object[]) => void} take gets the stored items
   * @param {() => number} slow how many times slower the demo is
   */
  constructor(alive, take, slow) {
    Object.assign(this, { alive, take, slow, seen: null, asking: false });
    byId("form").addEventListener("submit", (event) => {
      event.preventDefault();
      this.#submit(event.submitter?.value ?? "set");
    });
  }

  /** Reads the list again when the node has applied more entries. */
  async refresh() {
    const [node] = this.alive();
    const now = node && `${node.name} ${node.applied}`;
    if (this.asking || !node || now === this.seen)
      return;
    this.asking = true;
    try {
      const answer = await ask(`${node.origin}/v1/kv?consistency=stale&limit=${LISTED}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
      if (answer.ok) {
        this.take((await answer.json()).items);
        this.seen = now;
      }
    } catch {
      // The node has just stopped: the next refresh uses another one.
    } finally {
      this.asking = false;
    }
  }

  /** Draws the table. */
  show(items) {
    if (this.shown === items)
      return;
    const before = new Map((this.shown ?? []).map((item) => [item.key, item.index]));
    const known = this.shown !== undefined;
    this.shown = items;
    byId("empty").hidden = items.length > 0;
    byId("items").replaceChildren(...items.map((item) => el("tr", { class: known && before.get(item.key) !== item.index ? "fresh" : null },
      el("td", {}, el("button", { type: "button", class: "link", onclick: () => this.#pick(item) },
        brief(item.key, IN_TABLE))),
      el("td", item.value === "" ? { class: "nothing" } : {}, item.value === "" ? "(empty)" : shown(item, IN_TABLE)),
      el("td", { class: "number" }, count(item.index)))));
  }

  #pick(item) {
    byId("key").value = item.key;
    byId("value").value = item.value ?? "";
    byId("value").focus();
  }

  async #submit(verb) {
    const [key, value] = [byId("key").value, byId("value").value];
    const [node] = this.alive();
    if (!node) {
      this.#showResult("No node responds.", false);
      return;
    }
    this.#showResult(verb === "get" ? `Asking ${node.name}…` : `Sent to ${node.name}…`, null);
    const began = performance.now();
    try {
      const answer = await ask(`${node.origin}/v1/kv/${encodeURIComponent(key)}`, {
        method: { set: "PUT", get: "GET", delete: "DELETE" }[verb],
        body: verb === "set" ? new TextEncoder().encode(value) : undefined,
        signal: AbortSignal.timeout(TIMEOUT_MS * this.slow()),
      });
      const body = await answer.json();
      const took = `${Math.round(performance.now() - began)} ms, through ${node.name}`;
      this.#showResult(answer.ok ? `${sentence(verb, key, value, body)} (${took})` : failure(answer, body), answer.ok);
    } catch (error) {
      this.#showResult(error.name === "TimeoutError" ? "No response in time. The write may or may not be committed." : `${node.name} failed before it responded. The write may or may not be committed.`, false);
    }
  }

  #showResult(text, good) {
    const result = byId("result");
    setText(result, text);
    set(result, "class", `result ${good === null ? "" : good ? "good" : "bad"}`);
  }
}

/** A value that is not text is shown in Base64. */
const shown = (item, most) =>
  item.value !== undefined ? brief(item.value, most) : `${brief(item.valueBase64, most)} (Base64)`;

/** A write that failed may be committed all the same: the title says whether it is. */
const failure = (answer, { title, detail, outcome }) =>
  outcome ? `${title}: ${detail}` : detail ?? `Refused with ${answer.status}.`;

function sentence(verb, whole, value, body) {
  const key = brief(whole, IN_SENTENCE);
  switch (verb) {
    case "get": return `${key} = ${shown(body, IN_SENTENCE)}, written at index ${count(body.index)}`;
    case "set":
      return `${key} = ${brief(value, IN_SENTENCE)}, `
        + `committed at index ${count(body.index)} in term ${body.term}`;
    default: return body.deleted ? `${key} is deleted, at index ${count(body.index)}` : `There was no ${key}`;
  }
}

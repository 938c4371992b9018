// A table for a list of any length. It shows one part, and reads it again regularly.

import { ask } from "./access.js";
import { count, el, set, setText } from "./dom.js";

const ROWS = 50;
const REFRESH_MS = 2000;

/**
 * @typedef {{url: string, headings: (Node | string)[] | ((part: object) => string[]), cellsOf: (item: object) => (Node | string)[],
 *   empty: string, once?: boolean, hasTokens?: boolean, look?: string, shown?: (part: object) => void}} View
 */

export class PagedList {
  constructor(parent) {
    this.back = el("button", { type: "button", onclick: () => this.#turn(() => this.starts.pop()) }, "Previous");
    this.next = el("button", { type: "button", onclick: () => this.#turn(() => this.starts.push(this.following)) }, "Next");
    this.note = el("p", { class: "key", role: "status" });
    this.table = el("table");
    this.loads = 0;
    parent.append(this.element = el("div", { class: "list" },
      el("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": "The list" }, this.table),
      el("div", { class: "head" }, this.note, el("div", { class: "buttons small" }, this.back, this.next))));
  }

  /** Shows the first part of a {@link View}. */
  open(view) {
    this.view = view;
    set(this.table, "class", view.look);
    this.#turn(() => this.starts = [0]);
  }

  /** Stops reading. */
  close() {
    this.loads++;
    this.view = null;
    clearTimeout(this.timer);
  }

  /** Reads the present part again. Without a leader it shows what the node has. */
  async load() {
    if (!this.view)
      return;
    const [load, { url, once, hasTokens }, begun] = [++this.loads, this.view, Date.now()];
    clearTimeout(this.timer);
    const start = !hasTokens ? `from=${this.starts.at(-1)}&` : this.starts.length > 1 ? `after=${this.starts.at(-1)}&` : "";
    const address = `${url}${url.includes("?") ? "&" : "?"}${start}count=${ROWS}&timeout=2s`;
    let part = await read(address);
    if (part.status === 503)
      part = { ...await read(`${address}&consistency=stale`), isStale: true };
    if (load !== this.loads)
      return;
    // The last items of a list have gone.
    if (part.items?.length === 0 && this.starts.length > 1)
      return this.#turn(() => this.starts = [0]);
    this.#show(part);
    this.view.shown?.(part);
    // A list that takes long is read less often.
    const again = () => this.timer = setTimeout(() => document.hidden ? again() : this.load(),
      Math.max(REFRESH_MS, once ? 0 : 5 * Math.min(2000, Date.now() - begun)));
    if (!once || !part.items || part.isPartial)
      again();
  }

  #turn(change) {
    change();
    this.back.disabled = this.next.disabled = true;
    this.table.replaceChildren();
    setText(this.note, "Loading…");
    this.load();
  }

  #show(part) {
    const { items, next, total, note, detail, isStale } = part;
    const { cellsOf, empty, hasTokens } = this.view;
    this.following = next;
    this.back.disabled = this.starts.length < 2;
    this.next.disabled = !next;
    const first = Number(this.starts.at(-1));
    const range = !items ? detail : items.length === 0 ? empty
      : total ? `${count(first + 1)} to ${count(first + items.length)} of ${count(total)}.`
        : hasTokens && (next || this.starts.length > 1) ? `Page ${count(this.starts.length)}.` : "";
    setText(this.note, [range, note, items && isStale && "No leader confirms this, so it may be old."].filter(Boolean).join(" "));
    set(this.note, "class", items ? "key" : "key bad");
    if (!(items?.length > 0))
      return this.table.replaceChildren();
    const headings = Array.isArray(this.view.headings) ? this.view.headings : this.view.headings(part);
    if (!this.table.tHead)
      this.table.append(el("thead", {}, el("tr", {}, ...headings.map((text) => el("th", { scope: "col" }, text)))), el("tbody"));
    const labels = headings.map((heading) => typeof heading === "string" ? heading : "");
    updateRows(this.table.tBodies[0], items.map(cellsOf), labels);
  }
}

/** Replaces only the cells that have changed, so that the others keep the focus and the selection. */
export function updateRows(body, rows, labels) {
  while (body.rows.length > rows.length)
    body.lastChild.remove();
  for (const [at, cells] of rows.entries()) {
    const row = body.rows[at] ?? body.insertRow();
    for (const [column, content] of cells.entries()) {
      const [cell, before] = [el("td", { "data-label": labels[column] }, content ?? ""), row.cells[column]];
      if (!before)
        row.append(cell);
      else if (!before.isEqualNode(cell))
        before.replaceWith(cell);
    }
  }
}

/** The JSON of an answer, or a problem with a detail. */
export async function read(url, options) {
  try {
    const answer = await ask(url, options);
    return await answer.json().catch(() => ({ detail: `The application answers with ${answer.status}.` }));
  } catch {
    return { detail: "The application does not respond." };
  }
}

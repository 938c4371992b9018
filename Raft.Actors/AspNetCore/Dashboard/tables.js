// The tables of a RaftTableMachine with their columns and indexes, and for administrators their rows. It only reads.

import { brief, code, count, el, link, size } from "./dom.js";

const KEY_LENGTH = 80;
const TONES = { ready: "healthy", failed: "unhealthy" };

export class Tables {
  /** @param {import("./contents.js").Contents} card */
  constructor(card) {
    this.card = card;
    this.#all();
  }

  #all() {
    const { tabs, place, list, isAdmin } = this.card;
    tabs.replaceChildren();
    place.replaceChildren(...isAdmin ? [] : [el("p", { class: "key" }, "The rows are only for users who may take a backup.")]);
    list.open({
      url: "v1/tables",
      look: "tables",
      empty: "There are no tables.",
      headings: ["Table", "Rows", "Size", "Columns", "Indexes"],
      cellsOf: ({ name, rows, bytes, key, columns, indexes, work }) => [
        isAdmin ? link(name, () => this.#rows(name)) : name, count(rows), size(bytes),
        el("ul", { class: "columns" }, ...[{ name: "Key", type: key }, ...columns].map(column)),
        indexes.length + work.length === 0 ? "none" : el("ul", {}, ...[...indexes, ...work].map((one) => progress(one, rows))),
      ],
    });
  }

  /** Shows the rows page by page, or the one with a key. They would move while the user reads them, so they stay. */
  #rows(table, wanted) {
    const { tabs, place, list } = this.card;
    const isSearch = wanted !== undefined;
    const steps = isSearch ? [link(table, () => this.#rows(table)), ` / ${brief(wanted, KEY_LENGTH)}`] : [table];
    tabs.replaceChildren(el("button", { type: "button", onclick: () => this.#rows(table, wanted) }, "Refresh"));
    place.replaceChildren(
      el("nav", { "aria-label": "Path to the rows" }, link("All tables", () => this.#all()), " / ", ...steps),
      this.card.search("Key", (key) => this.#rows(table, key)));
    list.open({
      url: `v1/tables/${encodeURIComponent(table)}/rows${isSearch ? `?key=${encodeURIComponent(wanted)}` : ""}`,
      look: "table-rows",
      once: true,
      hasTokens: true,
      empty: isSearch ? "This group has no row with that key." : "The table is empty.",
      headings: ({ columns }) => ["Key", ...columns],
      cellsOf: ({ key, cells, json }) => [
        link(brief(key, KEY_LENGTH), () => this.card.showText(`${table} / ${key}`, json)),
        ...cells.map((cell) => cell === null ? el("i", { class: "key" }, "null") : code(cell)),
      ],
    });
  }
}

const column = ({ name, type }) => el("li", {}, name, " ", el("span", { class: "key" }, type));

function progress({ name, state, rowsDone, problems }, rows) {
  const isRunning = !(state in TONES);
  const total = Math.max(rows, rowsDone ?? 0);
  return el("li", {}, code(name), " ",
    el("span", { class: TONES[state] ?? "state" }, isRunning ? `${state}, ${count(rowsDone)} of ${count(total)} rows` : state),
    ...isRunning ? [el("progress", { max: total, value: rowsDone, "aria-label": name })] : [],
    ...problems.map((problem) => el("p", { class: "key bad" }, problem)));
}

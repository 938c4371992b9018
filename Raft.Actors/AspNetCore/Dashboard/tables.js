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
        isAdmin ? link(name, () => this.#rows({ name, indexes: indexes.filter(isReady).map((index) => index.name) })) : name, count(rows), size(bytes),
        el("ul", { class: "columns" }, ...[{ name: "Key", type: key }, ...columns].map(column)),
        indexes.length + work.length === 0 ? "none" : el("ul", {}, ...[...indexes, ...work].map((one) => progress(one, rows))),
      ],
    });
  }

  /**
   * Shows all rows page by page, or those of a search. They would move while the user reads them, so they stay.
   * @param {{name: string, indexes: string[]}} table
   * @param {{key: string} | {index: string, value: string}} [wanted]
   */
  #rows(table, wanted) {
    const { tabs, place, list } = this.card;
    const sought = wanted?.index ? `${labelOf(wanted.index)} = ${wanted.value}` : wanted?.key;
    const steps = wanted ? [link(table.name, () => this.#rows(table)), ` / ${brief(sought, KEY_LENGTH)}`] : [table.name];
    const query = Object.entries(wanted ?? {}).map(([name, text]) => `${name}=${encodeURIComponent(text)}`).join("&");
    tabs.replaceChildren(el("button", { type: "button", onclick: () => this.#rows(table, wanted) }, "Refresh"));
    place.replaceChildren(
      el("nav", { "aria-label": "Path to the rows" }, link("All tables", () => this.#all()), " / ", ...steps),
      this.#search(table, wanted?.index));
    list.open({
      url: `v1/tables/${encodeURIComponent(table.name)}/rows${wanted ? `?${query}` : ""}`,
      look: "table-rows",
      once: true,
      hasTokens: true,
      empty: wanted ? `This group has no row with that ${wanted.index ? "value" : "key"}.` : "The table is empty.",
      headings: ({ columns }) => ["Key", ...columns],
      cellsOf: ({ key, cells, json }) => [
        link(brief(key, KEY_LENGTH), () => this.card.showText(`${table.name} / ${key}`, json)),
        ...cells.map((cell) => cell === null ? el("i", { class: "key" }, "null") : code(cell)),
      ],
    });
  }

  /** The form that finds rows by their key, or by the index that the user chooses. */
  #search(table, chosen = "") {
    const by = el("select", { "aria-label": "Search by" },
      el("option", { value: "" }, "Key"), ...table.indexes.map((index) => el("option", { value: index }, labelOf(index))));
    const form = this.card.search("Key", (text) => this.#rows(table, by.value ? { index: by.value, value: text } : { key: text }));
    const field = form.querySelector("input");
    const explain = () => field.placeholder = field.ariaLabel =
      !by.value ? "Key" : by.value.includes(",") ? "First value, or [first, second]" : "Value";
    by.value = chosen;
    by.addEventListener("change", explain);
    explain();
    if (table.indexes.length > 0)
      form.prepend(by);
    return form;
  }
}

const isReady = ({ state }) => state === "ready";

/** The name of an index without its table. */
const labelOf = (index) => index.slice(index.indexOf(":") + 1);

const column = ({ name, type }) => el("li", {}, name, " ", el("span", { class: "key" }, type));

function progress({ name, state, rowsDone, problems }, rows) {
  const isRunning = !(state in TONES);
  const total = Math.max(rows, rowsDone ?? 0);
  const hasTotal = !name.startsWith("job ");      // nobody knows how many rows a job's range will have
  const done = hasTotal ? `${count(rowsDone)} of ${count(total)} rows` : `${count(rowsDone)} rows done`;
  return el("li", {}, code(name), " ",
    el("span", { class: TONES[state] ?? "state" }, isRunning ? `${state}, ${done}` : state),
    ...isRunning && hasTotal ? [el("progress", { max: total, value: rowsDone, "aria-label": name })] : [],
    ...problems.map((problem) => el("p", { class: "key bad" }, problem)));
}

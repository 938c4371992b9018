// A dialog that lists the keys with a prefix, page by page, and shows one key with its TTL and its history.

import { byId, count, el, setText } from "./dom.js";
import { duration, fitsField, howMany, keyText, readHistory, readKey, readPage, shown, whyReadOnly } from "./keys.js";

const PAGE = 100;
const EARLIER = 10;
const IN_TABLE = 96;
const IN_VIEW = 20_000;

export class KeyBrowser {
  /**
   * @param {() => import("./keys.js").Target | undefined} node a node that answers
   * @param {(item: object) => void} edit puts an item into the form
   */
  constructor(node, edit) {
    // starts: the key before each page up to the shown one. The counters drop a response that a later request outdates.
    Object.assign(this, { node, starts: [""], lists: 0, reads: 0 });
    byId("prefix").addEventListener("input", () => this.#list([""]));
    byId("page-next").addEventListener("click", () => this.#list([...this.starts, this.last]));
    byId("page-back").addEventListener("click", () => this.#list(this.starts.slice(0, -1)));
    byId("detail-edit").addEventListener("click", () => {
      byId("browser").close();
      edit(this.item);
    });
  }

  /** Opens the dialog, perhaps with a key. */
  open(key) {
    byId("browser").showModal();
    byId("detail").hidden = true;
    this.#list(this.starts);
    if (key !== undefined)
      this.#show(key);
  }

  async #try(request) {
    const node = this.node();
    try {
      setText(byId("browser-why"), node ? "" : "No node responds.");
      if (node)
        await request(node);
    } catch (error) {
      setText(byId("browser-why"), error.message);
    }
  }

  #list(starts) {
    const number = ++this.lists;
    return this.#try(async (node) => {
      const { items, more, total, omitted } = await readPage(node, byId("prefix").value, starts.at(-1), PAGE);
      if (number !== this.lists)
        return;
      Object.assign(this, { starts, last: items.at(-1)?.key });
      byId("page-back").disabled = starts.length === 1;
      byId("page-next").disabled = !more;
      setText(byId("found"), howMany(items.length, total, more) + (starts.length > 1 ? `, page ${starts.length}` : "")
        + (omitted ? `; ${count(omitted)} are not UTF-8` : ""));
      byId("found-items").replaceChildren(...items.map((item) => el("tr", {},
        el("td", {}, el("button", { type: "button", class: "link", onclick: () => this.#show(item.key) }, keyText(item.key, IN_TABLE))),
        el("td", {}, shown(item, IN_TABLE / 2)), el("td", { class: "number" }, count(item.index)))));
    });
  }

  #show(key) {
    const number = ++this.reads;
    byId("detail").hidden = true;
    return this.#try(async (node) => {
      const item = await readKey(node, key);
      if (!item)
        throw new Error(`There is no key ${keyText(key, IN_TABLE)}.`);
      const { earlier, isCompacted } = await readHistory(node, item, EARLIER);
      if (number !== this.reads)
        return;
      this.item = item;
      setText(byId("detail-key"), keyText(key, IN_VIEW));
      setText(byId("detail-value"), shown(item, IN_VIEW));
      byId("detail-facts").replaceChildren(...factsOf(item, earlier).map(([name, text]) => el("div", {}, el("dt", {}, name), el("dd", {}, text))));
      byId("history").replaceChildren(...earlier.map((one) =>
        el("tr", {}, el("td", {}, shown(one, IN_TABLE)), el("td", { class: "number" }, count(one.index)))));
      setText(byId("history-end"), isCompacted ? "The store keeps no earlier values."
        : earlier.length === EARLIER ? `These are the last ${EARLIER}.`
          : earlier.length === 0 ? "The key has had no other value since it was created." : "");
      byId("detail-edit").hidden = !fitsField(key) || whyReadOnly(item) !== null;
      byId("detail").hidden = false;
    });
  }
}

// The store counts versions only from its first transaction on.
const factsOf = (item, earlier) => [
  ["Written at", count(item.index)],
  ...item.version > earlier.length ? [["Created at", count(item.created)], ["Version", count(item.version)]] : [],
  ...item.version === undefined ? [] : [
    ["TTL", item.ttlMs !== undefined ? `${duration(item.ttlLeftMs)} of ${duration(item.ttlMs)} left` : item.lease ? "expired" : "none"],
  ],
  ...item.lease ? [["Lease", item.lease]] : [],
];

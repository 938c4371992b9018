// The form and the table of the key-value store. Requests go to the selected node, or else to one that
// answers, the page's own first. Every write has a condition: the page changes only a value that it has shown.

import { ask } from "./access.js";
import { KeyBrowser } from "./browse.js";
import { brief, byId, count, el, setText, set } from "./dom.js";
import {
  duration, fitsField, hasKey, howMany, keyProblem, keyText, readKey, readPage, shown, urlOf, whyReadOnly,
} from "./keys.js";

const LISTED = 100;
// The shown characters of a key and a value: in the table, and in the result of a request.
const IN_TABLE = 96;
const IN_SENTENCE = 48;
const NO_LIST = { items: [] };

export class Store {
  /**
   * @param {() => import("./keys.js").Target[]} alive the nodes that answer and reach each other, the preferred one first
   * @param {() => import("./keys.js").Target | null} selected the node that the user has selected
   * @param {import("./session.js").Session | null} session null without a demo
   * @param {(list: {items: object[], total?: number, more?: boolean}) => void} take gets the stored items
   */
  constructor(alive, selected, session, take) {
    // known: the item that the page has shown last. allowed: the writes of it that need no further question.
    Object.assign(this, { alive, selected, session, take, seen: null, asking: false, known: null, allowed: [], problem: null });
    // pending: the form's request that has no result yet. refused: says which one was not sent because of it.
    Object.assign(this, { serving: null, pending: null, refused: "" });
    this.work = Promise.resolve();
    this.browser = new KeyBrowser(() => this.#node(), (item) => this.#pick(item));
    byId("browse").addEventListener("click", () => this.browser.open(this.known?.key));
    byId("key").addEventListener("input", () => {
      if (byId("value").readOnly)
        this.#fill({ value: "" });
    });
    byId("form").addEventListener("submit", (event) => {
      event.preventDefault();
      this.#accept({ verb: event.submitter?.value ?? "set", key: byId("key").value, value: byId("value").value });
    });
    // A field of one line would store spaces instead.
    for (const field of [byId("key"), byId("value")]) {
      field.addEventListener("paste", (event) => {
        if (!/[\r\n]/.test(event.clipboardData.getData("text").replace(/[\r\n]+$/, "")))
          return;
        event.preventDefault();
        this.#showResult("Nothing was pasted: the text has several lines. Store it with raft set.", false);
      });
    }
    for (const button of byId("form").querySelectorAll("button"))
      button.addEventListener("click", (event) => event.detail > 1 && this.isAsking && event.preventDefault());
    byId("form").addEventListener("keydown", (event) => event.repeat && event.key === "Enter" && event.preventDefault());
  }

  /** Takes one request at a time: a queued one could confirm a question that the user has not seen yet. */
  async #accept(request) {
    const { verb, key, value } = request;
    if (!this.pending) {
      Object.assign(this, { pending: request, refused: "" });
      await this.#next((node) => this.#submit(node, verb, key, value), this.selected());
      Object.assign(this, { pending: null, refused: "" });
    } else if (JSON.stringify(request) !== JSON.stringify(this.pending)) {
      this.refused = `Not sent: ${verb} ${keyText(key, IN_SENTENCE)}. An earlier request was on its way. `;
      this.#showResult("", false);
    }
  }

  /** Reads the list again when the node has applied more entries. */
  async refresh() {
    const nodes = this.alive();
    const now = nodes.map((node) => `${node.name} ${node.applied}`).join();
    if (this.asking || nodes.length === 0 || now === this.seen)
      return;
    this.asking = true;
    // A node that has just stopped, starts, or was removed has no keys, but another one may have them.
    for (const node of nodes) {
      try {
        const { items, total, more } = await readPage(node, "", "", LISTED);
        Object.assign(this, { seen: now, serving: node.name, problem: null });
        this.take({ items, total, more });
        break;
      } catch (error) {
        this.problem = error.status ? error.message : "No node responds.";
      }
    }
    this.asking = false;
  }

  /** The node for a request: the one that has given the list. */
  #node() {
    return this.alive().find((node) => node.name === this.serving) ?? this.alive()[0];
  }

  /** Draws the table. The list is null until a node has given one. */
  show(list) {
    const { items, total, more } = list ?? NO_LIST;
    const isUnknown = !list || (this.problem !== null && items.length === 0);
    setText(byId("listed"), isUnknown ? this.problem ?? "" : howMany(items.length, total, more));
    setText(byId("through"), this.selected() ? `, at ${this.selected().name}` : "");
    byId("empty").hidden = isUnknown || items.length > 0;
    if (this.shown === items)
      return;
    const before = new Map((this.shown ?? []).map((item) => [item.key, item.index]));
    const known = this.shown !== undefined && this.shown !== NO_LIST.items;
    this.shown = items;
    byId("items").replaceChildren(...items.map((item) => el("tr", { class: known && before.get(item.key) !== item.index ? "fresh" : null },
      el("td", {}, el("button", { type: "button", class: "link", onclick: () => this.#pick(item) },
        keyText(item.key, IN_TABLE))),
      el("td", item.value === "" ? { class: "nothing" } : {}, item.value === "" ? "(empty)" : shown(item, IN_TABLE)),
      el("td", { class: "number" }, count(item.index)))));
  }

  /** Runs one request after the other, so that a write knows what the read before it has found. */
  #next(request, selected = null) {
    return this.work = this.work.then(async () => {
      const node = selected ?? this.#node();
      try {
        await (node ? request(node) : this.#showResult("No node responds.", false));
      } catch (error) {
        this.#showResult(error.status ? error.message : `The read through ${node.name} failed: ${error.message}`, false);
      }
    });
  }

  #pick(item) {
    if (document.body.classList.contains("replaying"))
      return;
    // The field would change such a key, and a write would go to another one.
    if (!fitsField(item.key) || keyProblem(item.key)) {
      this.browser.open(item.key);
      return;
    }
    byId("key").value = item.key;
    this.#fill(item);
    byId("value").focus();
    this.#next(async (node) => {
      this.#know(null);
      const now = await readKey(node, item.key);
      // The field has the listed value, so a write must have the index of that one.
      this.#know(now && { ...now, index: item.index });
      if (now && whyReadOnly(now) && byId("key").value === item.key)
        this.#fill(now);
      this.#showResult(now ? described(now) : missing(item.key), now ? null : false);
    });
  }

  #fill(item) {
    byId("value").readOnly = whyReadOnly(item) !== null;
    byId("value").value = fitsField(item.value) ? item.value : shown(item, IN_TABLE).replace(/\p{Cc}/gu, "␣");
  }

  #know(item, allowed = ["set"]) {
    Object.assign(this, { known: item, allowed });
  }

  async #submit(node, verb, key, value) {
    const known = this.known?.key === key ? this.known : null;
    this.isAsking = false;
    this.#showResult(`Asking ${node.name}…`, null);
    if (keyProblem(key))
      this.#showResult(keyProblem(key), false);
    else if (verb === "get")
      await this.#get(node, key, "");
    // A write whose condition fails would still be an entry in every log.
    else if (known ? !this.allowed.includes(verb) : verb === "delete" || await hasKey(node, key))
      await this.#get(node, key, verb);
    else if (verb === "set" && known && whyReadOnly(known))
      this.#showResult(`Nothing was written. ${described(known)}`, false);
    else if (verb === "set" && byId("value").readOnly)
      await this.#get(node, key, "");
    else
      await this.#write(node, verb, key, value, known);
  }

  /** Reads a key and shows it. Before a write that needs a confirmation, it asks for that. */
  async #get(node, key, before, remark = "") {
    // A node that is cut off cannot confirm a read, but it may take the write.
    const item = await readKey(node, key, ...before && node.isCutOff ? ["consistency=stale"] : []);
    // The question about one kind of write does not confirm the other.
    this.#know(item, [before || "set"]);
    this.isAsking = before !== "";
    // A Set after a Get replaces the value by the field, so the field has that value.
    if (byId("key").value === key && (before === "" ? item || byId("value").readOnly : item && whyReadOnly(item)))
      this.#fill(item ?? { value: "" });
    if (!item)
      this.#showResult(`${before === "set" ? "Nothing was written. " : ""}${missing(key)}${remark}`, false);
    else if (before === "delete")
      this.#showResult(`Press Delete again to delete it: ${described(item)}.${remark}`, false);
    else if (before === "set")
      this.#showResult(`Nothing was written.${whyReadOnly(item) ? "" : " Press Set again to replace it:"} ${described(item)}.${remark}`, false);
    else
      this.#showResult(described(item), true);
  }

  async #write(node, verb, key, value, known) {
    this.#showResult(`Sent to ${node.name}…`, null);
    const began = performance.now();
    let answer, body;
    try {
      answer = await ask(urlOf(node, key), {
        method: verb === "set" ? "PUT" : "DELETE",
        headers: { ...this.session?.headers(), ...known ? { "If-Match": `"${known.index}"` } : { "If-None-Match": "*" } },
        body: verb === "set" ? new TextEncoder().encode(value) : undefined,
        signal: AbortSignal.timeout(node.timeoutMs),
      });
      body = await answer.json();
    } catch (error) {
      this.#showResult(error.name === "TimeoutError" ? "No response in time. The write may or may not be committed." : `${node.name} failed before it responded. The write may or may not be committed.`, false);
      return;
    }
    if (answer.status === 412) {
      await this.#get(node, key, verb, " The logs have the attempt, whose condition failed.");
      return;
    }
    if (answer.ok) {
      this.#know(verb === "set" ? { key, value, index: body.index } : null, ["set", "delete"]);
      if (byId("value").readOnly)
        this.#fill({ value: "" });
    }
    const took = `${Math.round(performance.now() - began)} ms, through ${node.name}`;
    this.#showResult(answer.ok ? `${written(verb, key, value, body)} (${took})` : failure(answer, body), answer.ok);
  }

  #showResult(text, good) {
    const result = byId("result");
    setText(result, this.refused + text);
    set(result, "title", this.refused + text);
    set(result, "class", `result ${this.refused || good === false ? "bad" : good ? "good" : ""}`);
  }
}

/** A write that failed may be committed all the same: the title says whether it is. */
const failure = (answer, { title, detail, outcome }) =>
  outcome ? `${title}: ${detail}` : detail ?? `Refused with ${answer.status}.`;

const missing = (key) => `There is no key ${keyText(key, IN_SENTENCE)}.`;

function described(item) {
  const [key, why] = [keyText(item.key, IN_SENTENCE), whyReadOnly(item)];
  const expires = item.ttlLeftMs === undefined ? "" : `, expires in ${duration(item.ttlLeftMs)}`;
  const rest = item.value?.length > IN_SENTENCE ? ". Browse shows more of the value" : "";
  const position = `written at index ${count(item.index)}${expires}${rest}`;
  return why ? `${key} is read-only here: it ${why}. It was ${position}` : `${key} = ${shown(item, IN_SENTENCE)}, ${position}`;
}

function written(verb, whole, value, body) {
  const key = keyText(whole, IN_SENTENCE);
  return verb === "set" ? `${key} = ${brief(value, IN_SENTENCE)}, committed at index ${count(body.index)} in term ${body.term}`
    : `${key} is deleted, at index ${count(body.index)}`;
}

// A card for each set of shards: its hosts and its problems, and for administrators the orders that cover the set.

import { ask } from "./access.js";
import { count, el, replace, set, setText } from "./dom.js";
import { read, updateRows } from "./list.js";
import { problemItem } from "./problems.js";

const REFRESH_MS = 2000;
const HEADINGS = ["Host", "Address", "Voter in", "Learner in", "Leads", "No answer in", "Entries behind"];

/** Adds the cards. A process of an earlier version lists no sets. */
export async function showSets(place) {
  for (const one of (await read("v1/sets")).items ?? [])
    place.append(new SetCard(one).card);
}

const field = (label, name, more = {}) => el("label", {}, label, el("input", { name, spellcheck: "false", ...more }));

class SetCard {
  constructor({ name, shards }) {
    [this.name, this.shards, this.path] = [name, shards, `sets/${encodeURIComponent(name)}/v1`];
    this.summary = el("p", { role: "status" }, "Loading…");
    this.problems = el("ul", { class: "problems" });
    this.hosts = el("tbody");
    this.orders = el("fieldset", { class: "orders", hidden: "" });
    this.outcome = el("p", { class: "result", role: "status" });
    this.card = el("section", { class: "card set", "aria-label": `The set ${name}` },
      el("h2", {}, `${name}, a set of ${count(shards)} shards`), this.summary, this.problems,
      el("div", { class: "list" }, el("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": `The hosts of ${name}` },
        el("table", {}, el("thead", {}, el("tr", {}, ...HEADINGS.map((text) => el("th", { scope: "col" }, text)))), this.hosts))),
      this.orders, this.outcome);
    this.#poll();
  }

  async #poll() {
    for (;;) {
      const begun = Date.now();
      if (!document.hidden)
        this.#show(await read(`${this.path}/status`));
      // A large set is read less often.
      await new Promise((done) => setTimeout(done, Math.max(REFRESH_MS, 5 * (Date.now() - begun))));
    }
  }

  #show({ summary, detail, hosts = [], problems = [], isAdmin }) {
    setText(this.summary, summary ?? detail);
    replace(this.problems, problems, (problem) => problemItem({ ...problem, message: `${problem.shards}: ${problem.message}` }));
    updateRows(this.hosts, hosts.map((host) =>
      [host.node, host.address, ...[host.voter, host.learner, host.leader, host.silent, host.lag].map(count)]), HEADINGS);
    if (isAdmin && this.orders.hidden)
      this.#offerOrders();
  }

  #offerOrders() {
    const required = { required: "" };
    const form = (button, order, ...fields) => el("form", {
      autocomplete: "off",
      onsubmit: (event) => {
        event.preventDefault();
        this.#run(() => order(Object.fromEntries(new FormData(event.target))));
      },
    }, ...fields, el("button", { type: "submit" }, button));
    this.orders.hidden = false;
    this.orders.append(
      form("Download a backup", () => this.#backup()),
      form("Add", (values) => this.#add(values), field("Host to add", "node", required),
        field("Its address, host:port", "address", required), field("It replaces (after a lost disk: itself)", "replaces")),
      form("Remove", (values) => this.#remove(values), field("Host to remove", "node", required)),
      form("Restore this shard", (values) => this.#restore(values),
        field("Number of a shard", "shard", { ...required, type: "number", min: 1, max: this.shards }),
        field("Backup of the shard or of the set", "file", { ...required, type: "file" }),
        field("Also if it was restored since that backup", "again", { type: "checkbox" })));
  }

  /** An order returns null if the user has declined, or else an answer with a summary or a problem with a detail. */
  async #run(order) {
    const pending = order();                    // first, because disabled fields have no values
    this.orders.disabled = true;
    set(this.outcome, "class", "result");
    setText(this.outcome, "This can take a while…");
    const answer = await pending;
    this.orders.disabled = false;
    set(this.outcome, "class", answer?.detail ? "result bad" : "result good");
    setText(this.outcome, answer?.detail ?? answer?.summary ?? "");
  }

  #add({ node, address, replaces }) {
    const question = !replaces ? `Add ${node} to all shards of ${this.name}?` : `Give the shards of ${replaces} to ${node}?`;
    return !confirm(question) ? null : read(`${this.path}/members?timeout=60s`, {
      method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ node, address, replaces: replaces || undefined }),
    });
  }

  #remove({ node }) {
    return !confirm(`Remove ${node} from all shards of ${this.name}?`) ? null
      : read(`${this.path}/members/${encodeURIComponent(node)}?timeout=60s`, { method: "DELETE" });
  }

  async #restore({ shard, file, again }) {
    const group = `${this.name}-${Number(shard)}`;
    this.orders.querySelector("[name=again]").checked = false;
    const send = (dryRun) =>
      read(`groups/${encodeURIComponent(group)}/v1/restore?again=${Boolean(again)}&dryRun=${dryRun}`, { method: "POST", body: file });
    const plan = await send(true);
    if (!plan.members)
      return plan;
    const question = [
      plan.warning,
      `Restore ${group} from ${file.name}? It loses all writes after that backup.`,
      `History: ${plan.history ?? "unknown"}\nTaken: ${plan.taken ?? "unknown"}\nDiscarded entries: ${plan.discardedEntries ?? "unknown"}`,
    ];
    if (!confirm(question.filter(Boolean).join("\n\n")))
      return null;
    const answer = await send(false);
    return answer.setAside ? { summary: `${group} is restored up to ${answer.index}. Its former data is in the folder set-aside of each host. ${answer.note ?? ""}` } : answer;
  }

  async #backup() {
    try {
      const answer = await ask(`${this.path}/backup?timeout=60s`);
      if (answer.headers.get("Content-Type") !== "application/octet-stream")
        return { detail: (await answer.json()).detail ?? `The application answers with ${answer.status}.` };
      const href = URL.createObjectURL(await answer.blob());
      el("a", { href, download: `${this.name}.raft` }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60_000);
      return { summary: `${this.name}.raft has all ${count(this.shards)} shards.` };
    } catch {
      return { detail: "The backup has broken off. Look for a shard with a problem." };
    }
  }
}

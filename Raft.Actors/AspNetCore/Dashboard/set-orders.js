// The orders that cover a set of shards. Each has a button, which opens its form.

import { ask } from "./access.js";
import { count, el, set, setText } from "./dom.js";
import { read } from "./list.js";

const REQUIRED = { required: "" };

const field = (label, name, more = {}) => el("label", {}, label, el("input", { name, spellcheck: "false", ...more }));
const submit = (text, more = {}) => el("button", { type: "submit", ...more }, text);

export class SetOrders {
  constructor(name, shards, path) {
    [this.name, this.shards, this.path] = [name, shards, path];
    this.orders = el("fieldset", { class: "orders", hidden: "" });
    this.outcome = el("p", { class: "result", role: "status" });
    this.element = el("div", { class: "set-orders" }, this.orders, this.outcome);
  }

  /** Shows the buttons. With `placement`, the operator changes hosts, and placement changes the members. */
  offer(placement) {
    const isOffered = !this.orders.hidden && !placement === !this.placement;
    this.placement = placement;
    if (isOffered)
      return;
    const forms = placement ? [
      this.#form("Drain a host…", (values) => this.#drain(values), field("Host to drain, or to declare dead if it is silent", "node", REQUIRED), submit("Remove")),
      this.#form("Take a host back…", (values) => this.#takeBack(values), field("Host that was removed", "node", REQUIRED), submit("Add")),
    ] : [
      this.#form("Add a host…", (values) => this.#add(values), field("Host to add", "node", REQUIRED),
        field("Its address, host:port", "address", REQUIRED), field("It replaces (after a lost disk: itself)", "replaces"), submit("Add")),
      this.#form("Remove a host…", (values) => this.#remove(values), field("Host to remove", "node", REQUIRED), submit("Remove")),
    ];
    forms.push(this.#form("Restore a shard…", (values) => this.#restore(values),
      field("Number of a shard", "shard", { ...REQUIRED, type: "number", min: 1, max: this.shards }),
      field("Backup of the shard or of the set", "file", { ...REQUIRED, type: "file" }),
      field("Hosts that are gone for good, with commas", "without"),
      field("If defaults disagree: the name of the right shard, or release", "defaultsFrom"),
      field("Also if it was restored since that backup", "again", { type: "checkbox" }),
      submit("Dry run", { name: "dryRun", value: "true" }), submit("Restore this shard", { class: "danger" })));
    const backup = el("button", { type: "button", onclick: () => this.#run(() => this.#backup()) }, "Download a backup");
    this.forms = forms;
    this.orders.hidden = false;
    this.orders.replaceChildren(el("div", { class: "buttons" }, backup, ...forms.map((one) => one.opener)), ...forms.map((one) => one.form));
  }

  #form(title, order, ...fields) {
    const form = el("form", {
      autocomplete: "off",
      hidden: "",
      onsubmit: (event) => {
        event.preventDefault();
        this.#run(() => order(Object.fromEntries(new FormData(form, event.submitter))));
      },
    }, ...fields);
    const toggle = () => {
      const opens = form.hidden;
      for (const one of this.forms) {
        one.form.hidden = !(opens && one.form === form);
        set(one.opener, "aria-expanded", !one.form.hidden);
      }
      if (opens)
        form.elements[0].focus();
    };
    return { form, opener: el("button", { type: "button", "aria-expanded": false, onclick: toggle }, title) };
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
    return confirm(question) ? this.#post({ node, address, replaces: replaces || undefined }) : null;
  }

  #takeBack({ node }) {
    const host = this.placement.hosts.find((one) => one.node === node);
    return host ? this.#post({ node, address: host.address }) : { detail: `${node} is not among the hosts. Start it first.` };
  }

  #post(member) {
    return read(`${this.path}/members?timeout=60s`, {
      method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(member),
    });
  }

  #remove({ node }, question = `Remove ${node} from all shards of ${this.name}?`) {
    return confirm(question) ? read(`${this.path}/members/${encodeURIComponent(node)}?timeout=60s`, { method: "DELETE" }) : null;
  }

  #drain({ node }) {
    const isSilent = this.placement.hosts.some((one) => one.node === node && one.memoryRoom === undefined);
    return this.#remove({ node }, isSilent
      ? `${node} is silent. Declare it dead? Do that only if it is gone for good, and not if it is cut off.`
      : `Move all replicas of ${this.name} away from ${node}?`);
  }

  async #restore({ shard, file, without, defaultsFrom, again, dryRun }) {
    const group = `${this.name}-${Number(shard)}`;
    const gone = without.split(",").map((name) => name.trim()).filter(Boolean).join(",");
    const send = (isDry, history) => read(
      `groups/${encodeURIComponent(group)}/v1/restore?${new URLSearchParams({ again: Boolean(again), dryRun: isDry, ...gone && { without: gone }, ...defaultsFrom && { defaultsFrom }, ...history && { history } })}`,
      { method: "POST", body: file });
    if (!dryRun)
      this.orders.querySelector("[name=again]").checked = false;
    const plan = await send(true);
    if (!plan.members)
      return plan;
    const facts = `History: ${plan.history ?? "unknown"}\nTaken: ${plan.taken ?? "unknown"}\nDiscarded entries: ${plan.discardedEntries ?? "unknown"}`
      + (plan.note ? `\n${plan.note}` : "");
    if (dryRun) {
      const text = `Nothing was changed. A restore of ${group} would involve ${plan.members.join(", ")}.\n${facts}`;
      return plan.warning ? { detail: `${plan.warning}\n${text}` } : { summary: text };
    }
    if (!confirm([plan.warning, `Restore ${group} from ${file.name}? It loses all writes after that backup.`, facts].filter(Boolean).join("\n\n")))
      return null;
    const answer = await send(false, plan.warning && (plan.history ?? "unknown"));
    return answer.setAside ? { summary: `${group} is restored up to ${answer.index}, and is on hold until raft hold --release. Its former data is in the folder set-aside of each host. ${answer.note ?? ""}` } : answer;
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

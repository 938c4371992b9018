// The demo's orders to a node, as buttons. They are in the node's row, and below the ring for the selected node.

import { el, setText, set } from "./dom.js";

export class Actions {
  /**
   * @param {string} name the node
   * @param {(node: string, action: string) => void} act executes an order
   * @param {boolean} all whether to show the buttons for which a row has no space
   */
  constructor(name, act, all) {
    this.name = name;
    const button = (label, action) =>
      el("button", { type: "button", "data-do": label.toLowerCase().replace(" ", "-"), "aria-label": `${label} ${name}`, onclick: action }, label);
    this.kill = button("Kill", () => act(name, "kill"));
    this.pause = button("Pause", () => act(name, this.pause.textContent === "Resume" ? "resume" : "pause"));
    this.restart = button("Restart", () => act(name, "restart"));
    this.isolate = button("Isolate", () => act(name, this.isolate.textContent === "Reconnect" ? "heal" : "isolate"));
    this.timeOut = button("Time out", () => act(name, "timeout"));
    set(this.timeOut, "title", "Makes the election timer expire now");
    this.element = el("div", { class: "buttons small", role: "group", "aria-label": `Actions for ${name}` },
      this.kill, this.pause, this.restart, this.isolate, ...(all ? [this.timeOut] : []));
  }

  /** Enables the buttons that are possible now. Without a demo, as in a replay, there are none. */
  show(demo) {
    for (const button of this.element.children)
      button.disabled = !demo;
    if (!demo)
      return;
    const [running, paused, isolated] = [demo.running, demo.faults.paused, demo.faults.isolated]
      .map((nodes) => nodes.has(this.name));
    this.kill.disabled = !running;
    this.pause.disabled = !running || !demo.canPause;
    this.isolate.disabled = !running;
    this.timeOut.disabled = !running || paused;
    this.#call(this.pause, paused ? "Resume" : "Pause");
    set(this.pause, "aria-pressed", paused);
    this.#call(this.isolate, isolated ? "Reconnect" : "Isolate");
    set(this.isolate, "aria-pressed", isolated);
    this.#call(this.restart, running ? "Restart" : "Start");
    set(this.restart, "class", running ? null : "primary");
  }

  /** Sets the text and the label for screen readers. */
  #call(button, text) {
    setText(button, text);
    set(button, "aria-label", `${text} ${this.name}`);
  }
}

// Replays a recording: its events change a separate model, at their original speed.

import { byId, clock, setText } from "./dom.js";
import { Model } from "./model.js";
import { inSteps, stepText } from "./steps.js";
import { Tape } from "./tape.js";

const STEPS = 1000;
// The clocks of a simulation are 400 times slower here. Between two events the time passes faster.
const IDLE_AFTER_MS = 600;
const IDLE_SPEED = 20;
// Any other recording has such a gap only where the cluster was idle.
const GAP_MS = 1500;

export class Player {
  /**
   * @param {Tape} recording the recording that grows while the page is open
   * @param {() => void} changed is called when another model must be drawn
   */
  constructor(recording, changed) {
    Object.assign(this, { recording, changed, model: null, tape: null, events: [], playing: false, next: 0, at: 0, lastTick: 0 });
    byId("step").addEventListener("click", () => this.#step());
    byId("rewind").addEventListener("click", () => this.#open(this.recording.copy(), "this page"));
    byId("live").addEventListener("click", () => this.#close());
    byId("play").addEventListener("click", () => this.#play(!this.playing));
    byId("save").addEventListener("click", () => this.#save());
    byId("open").addEventListener("click", () => byId("file").click());
    byId("file").addEventListener("change", () => this.#load());
    byId("position").addEventListener("input", () => this.#jump(Number(byId("position").value) / STEPS));
  }

  /** Moves the time on, by a monotonic clock. */
  tick(now) {
    const passed = now - this.lastTick;
    this.lastTick = now;
    if (!this.model || !this.playing)
      return;
    const step = passed * Number(byId("pace").value);
    this.#goTo(Math.min(this.tape.end, this.#timeAfter(step)));
    if (this.at >= this.tape.end)
      this.#play(false);
  }

  /** The time passes faster while nothing happens. */
  #timeAfter(step) {
    const [last, next] = [this.events[this.next - 1]?.t ?? this.tape.start, this.events[this.next]?.t ?? this.tape.end];
    if (!this.tape.simulated)
      return next - last > GAP_MS ? next : this.at + step;
    const isIdle = this.at - last > IDLE_AFTER_MS && next - this.at > IDLE_AFTER_MS;
    return isIdle ? Math.min(next, this.at + step * IDLE_SPEED) : this.at + step;
  }

  #open(tape, what) {
    if (tape.isEmpty) {
      setText(byId("tape-note"), "Nothing has happened yet.");
      return;
    }
    const thin = tape.thinUntil ? ` Before ${clock(tape.thinUntil)} it has only the latest elections and faults.` : "";
    Object.assign(this, { tape, events: inSteps(tape), model: null, note: `Replay of ${what}.${thin} The cluster still runs.` });
    this.#jump(0);
    this.#play(true);
    this.#show(true);
    scrollTo({ top: 0 });
  }

  #close() {
    this.model = null;
    this.playing = false;
    this.#show(false);
    setText(byId("tape-note"), "");
    this.changed();
  }

  #show(replaying) {
    for (const id of ["live", "play", "step", "pacing", "scrub"])
      byId(id).hidden = !replaying;
    byId("rewind").hidden = replaying;
    setText(byId("mode"), replaying ? "replay" : "live");
    byId("mode").classList.toggle("replay", replaying);
  }

  #play(on) {
    if (on && this.at >= this.tape.end)
      this.#jump(0);
    this.playing = on;
    this.model.isStill = !on;
    setText(byId("tape-note"), this.note);
    setText(byId("play"), on ? "Pause" : "Play");
    byId("play").setAttribute("aria-pressed", String(on));
  }

  /** Goes to any moment. To go back it applies all events again from the beginning. */
  #jump(share) {
    const to = this.tape.start + share * (this.tape.end - this.tape.start);
    if (!this.model || to < this.at) {
      this.model = new Model(this.tape.names, this.tape.simulated);
      this.next = 0;
    }
    this.#goTo(to);
    this.model.takeMessages();
    this.model.isStill = !this.playing;
    setText(byId("tape-note"), this.note);
    this.changed();
  }

  /** Goes to the next message or change of a role, and says what it is. */
  #step() {
    this.#play(false);
    let text = null;
    while (text === null && this.next < this.events.length) {
      const event = this.events[this.next++];
      text = stepText(event, this.model);
      this.model.takeMessages();
      this.model.apply(event);
    }
    this.#showTime(Math.max(this.at, this.events[this.next - 1].t));
    setText(byId("tape-note"), `${text ?? "The recording ends here"}.`);
    this.changed();
  }

  #goTo(t) {
    for (; this.next < this.events.length && this.events[this.next].t <= t; this.next++)
      this.model.apply(this.events[this.next]);
    this.#showTime(t);
  }

  #showTime(t) {
    this.at = t;
    this.model.advance(t);
    setText(byId("clock"), clock(t));
    byId("position").value = Math.round(((t - this.tape.start) / Math.max(1, this.tape.end - this.tape.start)) * STEPS);
  }

  #save() {
    const tape = this.model ? this.tape : this.recording.copy();
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([tape.write()], { type: "application/jsonl" }));
    link.download = `raft-${new Date().toISOString().slice(0, 19).replaceAll(":", "-")}.jsonl`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 1000);
  }

  async #load() {
    const [file] = byId("file").files;
    byId("file").value = "";
    if (!file)
      return;
    try {
      const tape = Tape.read(await file.text());
      this.#open(tape, file.name);
    } catch (error) {
      setText(byId("tape-note"), `${file.name} cannot be opened: ${error.message}.`);
    }
  }
}

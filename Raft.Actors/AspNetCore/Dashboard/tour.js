// A tour of the demo. The reader chooses a step, reads its text, and then plays it, as often as wanted.

import { byId, setText } from "./dom.js";
import { Stage, STEPS } from "./tour-steps.js";

// Is stored while the tour may have left faults, so that the page ends them after a reload.
const IS_OPEN = "raft-tour";

export class Tour {
  /**
   * @param {import("./demo.js").Demo} demo
   * @param {import("./model.js").Model} model the live one
   * @param {Map<string, string>} origins the nodes' addresses
   * @param {import("./session.js").Session} session
   */
  constructor(demo, model, origins, session) {
    Object.assign(this, { demo, model, origins, session, at: null, run: new AbortController() });
    byId("tour-start").hidden = model.nodes.size < 3;
    byId("tour-start").addEventListener("click", () => this.#open(0));
    byId("tour-back").addEventListener("click", () => this.#open(this.at - 1));
    byId("tour-play").addEventListener("click", () => this.#run(true));
    byId("tour-next").addEventListener("click", () => this.at + 1 < STEPS.length ? this.#open(this.at + 1) : this.#end());
    byId("tour-end").addEventListener("click", () => this.#end());
    if (sessionStorage.getItem(IS_OPEN))
      this.#end();
  }

  /** Without its demo, the tour cannot do what it says. */
  show() {
    if (this.demo.isLost && this.at !== null)
      this.#end();
    byId("tour-start").disabled = this.demo.isLost || this.at !== null;
  }

  #open(at) {
    const isLast = at + 1 === STEPS.length;
    this.at = at;
    sessionStorage.setItem(IS_OPEN, "true");
    byId("tour").hidden = false;
    setText(byId("tour-title"), `${at + 1} of ${STEPS.length}: ${STEPS[at].title}`);
    setText(byId("tour-text"), STEPS[at].text);
    setText(byId("tour-next"), isLast ? "Done" : "Next");
    byId("tour-back").disabled = at === 0;
    byId("tour-end").hidden = isLast;
    this.#run(false);
  }

  /** Prepares the step, also before it is played: the reader may have changed the cluster since. */
  async #run(plays) {
    const { slow, prepare = (stage) => stage.settle(slow), play } = STEPS[this.at];
    this.run.abort();
    this.run = new AbortController();
    const stage = new Stage(this, this.run.signal);
    const tell = (status, next) => {
      if (stage.signal.aborted)
        return;
      setText(byId("tour-status"), status);
      byId("tour-play").disabled = !next || !play;
      for (const button of [byId("tour-play"), byId("tour-next")])
        button.classList.toggle("primary", button === next);
      if (document.activeElement === document.body || byId("tour").contains(document.activeElement))
        next?.focus({ preventScroll: true });
    };
    try {
      tell("Preparing the cluster…", null);
      await prepare(stage, slow);
      if (plays) {
        tell("Playing…", null);
        await play(stage);
      }
      tell(plays ? "Played." : "Ready.", byId(play && !plays ? "tour-play" : "tour-next"));
    } catch (error) {
      tell(error.message, byId("tour-play"));
    }
  }

  /** Ends all faults and the slow motion, after any step. */
  async #end() {
    this.run.abort();
    this.at = null;
    byId("tour").hidden = true;
    const done = await Promise.all([this.demo.restore([...this.model.nodes.keys()]), this.demo.slow(1)]);
    if (done.every(Boolean) && this.at === null)
      sessionStorage.removeItem(IS_OPEN);
  }
}

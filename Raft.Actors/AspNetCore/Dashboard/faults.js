// What the demo does to its nodes and their network at one moment. It is recorded, so that a replay shows it too.

const LIST = new Intl.ListFormat("en");

export class Faults {
  /** @param {{paused?: string[], isolated?: string[], side?: string[]}} names side has one half of a split network */
  constructor({ paused, isolated, side } = {}) {
    this.paused = new Set(paused);
    this.isolated = new Set(isolated);
    this.side = new Set(side);
  }

  /** Whether no message is dropped. */
  get isConnected() {
    return this.isolated.size === 0 && this.side.size === 0;
  }

  /** Whether messages between two nodes are dropped. */
  cuts(a, b) {
    return this.isolated.has(a) || this.isolated.has(b) || this.side.has(a) !== this.side.has(b);
  }

  /** What has changed since earlier faults, as the texts and kinds of events. */
  since(before) {
    const only = (some, others) => [...some].filter((name) => !others.has(name));
    const [side, sideBefore] = [this, before].map((faults) => LIST.format(faults.side));
    return [
      ...only(this.paused, before.paused).map((name) => [`${name} is paused`, "dead"]),
      ...only(this.isolated, before.isolated).map((name) => [`${name} is isolated`, "dead"]),
      ...only(before.isolated, this.isolated).map((name) => [`${name} is reconnected`, "back"]),
      ...side === sideBefore ? []
        : [side ? [`The network is split between ${side} and the others`, "dead"] : ["The network is healed", "back"]],
    ];
  }
}

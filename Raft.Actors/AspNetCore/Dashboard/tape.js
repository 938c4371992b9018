// Records the events, so that the page can replay them, save them as JSON lines, and open them in another browser.

import { phaseOf } from "./steps.js";

const MOST = 20_000;
const FORMAT = 1;
// Heartbeats are kept for this time before and after a change, by the nodes' clocks.
const AROUND_MS = 2000;

export class Tape {
  /** @param {string[]} names the nodes */
  constructor(names) {
    this.names = names;
    this.records = [];
    // The latest events, each with whether it is kept: a change may still follow them.
    this.recent = [];
    // The last state or link of each node.
    this.known = new Map();
    this.changedAt = 0;
    this.slow = 1;
  }

  get isEmpty() {
    return this.records.length === 0;
  }

  get start() {
    return this.records[0]?.t ?? 0;
  }

  get end() {
    return this.records.at(-1)?.t ?? 0;
  }

  /** Adds one event. Those of an idle cluster are left out. */
  add(record) {
    this.slow = record.frame?.state?.slow ?? this.slow;
    const around = AROUND_MS * this.slow;
    if (this.#isChange(record)) {
      this.changedAt = record.t;
      this.records.push(...this.recent.splice(0).map((one) => one.record), record);
    } else {
      this.recent.push({ record, isKept: record.status || (record.frame && record.t - this.changedAt <= around) });
    }
    while (this.recent[0]?.record.t < record.t - around) {
      const oldest = this.recent.shift();
      if (oldest.isKept)
        this.records.push(oldest.record);
    }
    if (this.records.length + this.recent.length > MOST)
      this.#thin();
  }

  #isChange({ node, frame, link, items, faults }) {
    const now = link ?? (frame?.state && JSON.stringify({ ...frame.state, timerMs: 0 }));
    const isNew = now ? now !== this.known.get(node) : frame && this.known.get(node) === "silent";
    if (isNew)
      this.known.set(node, now);
    return isNew || items || faults || frame?.settings || frame?.news?.some((item) => item.kind === "role");
  }

  /** Of the older half, only the latest elections and faults stay, and the last event of each kind. */
  #thin() {
    const old = this.records.splice(0, MOST / 2);
    const landmarks = old.filter(({ link, faults, frame }) =>
      link || faults || frame?.settings || frame?.news?.some((item) => phaseOf(item)));
    const last = new Map(old.map((record) => [`${record.node} ${Object.keys(record)} ${Boolean(record.frame?.state)}`, record]));
    const kept = new Set([...landmarks.slice(-MOST / 4), ...last.values()]);
    this.records = [...old.filter((record) => kept.has(record)), ...this.records];
    this.thinUntil = old.at(-1).t;
  }

  /** A copy with the latest events, which does not grow. */
  copy() {
    const records = [...this.records, ...this.recent.map((one) => one.record)];
    return Object.assign(new Tape(this.names), { records, thinUntil: this.thinUntil });
  }

  /** As JSON lines: a header, then one event per line. */
  write() {
    const head = { raftRecording: FORMAT, nodes: this.names, simulated: this.simulated, thinUntil: this.thinUntil };
    return [head, ...this.records].map((line) => JSON.stringify(line)).join("\n") + "\n";
  }

  /** Reads the format of write. Throws an error with the reason if the text has another format. */
  static read(text) {
    const lines = text.split("\n").filter((line) => line.trim().length > 0);
    let head = null;
    try {
      head = JSON.parse(lines[0] ?? "");
    } catch {
      // The check below reports it.
    }
    if (head?.raftRecording !== FORMAT || !Array.isArray(head.nodes) || head.nodes.length > 64)
      throw new Error("this is not a recording of this dashboard");
    if (lines.length > MOST + 1)
      throw new Error(`it has more than ${MOST} events`);
    const tape = new Tape(head.nodes.map(String));
    tape.simulated = head.simulated === true;
    tape.thinUntil = Number(head.thinUntil) || undefined;
    for (const [i, line] of lines.slice(1).entries())
      tape.records.push(checked(line, i + 2));
    if (tape.isEmpty)
      throw new Error("it has no events");
    return tape;
  }
}

function checked(line, number) {
  let record;
  try {
    record = JSON.parse(line);
  } catch {
    throw new Error(`line ${number} is not valid JSON`);
  }
  const { frame, items, faults } = record ?? {};
  const lists = [frame?.state && (frame.state.log ?? 0), frame?.news, items, ...Object.values(faults ?? {})];
  if (!Number.isFinite(record?.t) || !lists.every((list) => Array.isArray(list ?? [])))
    throw new Error(`line ${number} is not an event`);
  return record;
}

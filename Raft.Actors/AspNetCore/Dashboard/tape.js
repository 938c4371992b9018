// Records the events, so that the page can replay them, save them as JSON lines, and open them in another browser.

const MOST = 20_000;
const FORMAT = 1;

export class Tape {
  /** @param {string[]} names the nodes */
  constructor(names) {
    this.names = names;
    this.records = [];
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

  /** Adds one event, and deletes the oldest quarter if there are too many. */
  add(record) {
    this.records.push(record);
    if (this.records.length > MOST)
      this.records.splice(0, MOST / 4);
  }

  /** A copy that does not grow. */
  copy() {
    const copy = new Tape(this.names);
    copy.records = [...this.records];
    copy.simulated = this.simulated;
    return copy;
  }

  /** As JSON lines: a header, then one event per line. */
  write() {
    const head = { raftRecording: FORMAT, nodes: this.names, simulated: this.simulated };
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
    const tape = new Tape(head.nodes.map(String));
    tape.simulated = head.simulated === true;
    for (const [i, line] of lines.slice(1, MOST + 1).entries())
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
  const state = record?.frame?.state;
  if (!Number.isFinite(record?.t) || (state && !Array.isArray(state.log)) || (record.items && !Array.isArray(record.items)))
    throw new Error(`line ${number} is not an event`);
  return record;
}

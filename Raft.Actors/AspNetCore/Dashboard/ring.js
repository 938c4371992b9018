// Draws the nodes in a ring, with their election timers and the messages between them.

import { lastDigits, reducedMotion, setText, set, svg, tint } from "./dom.js";
import { largestGroup } from "./story.js";

const CENTRE = { x: 320, y: 226 };
const RADIUS = 42;
// Few nodes are drawn larger.
const FEW = 1.22;
const ARC = 52;
const AROUND = 2 * Math.PI * ARC;
// At full speed a message needs less than a millisecond. It is drawn for longer, and its answer starts when it arrives.
const TRAVEL_MS = 420;
const LEAST_TRAVEL_MS = 200;
// The part of its way that the message of a step has behind it.
const STILL_AT = 0.3;
const MOST_DOTS = 160;
const FLASH_MS = 350;
const SHORTEST_CUT = 60;

export class Ring {
  /**
   * @param {SVGElement} root where it is drawn
   * @param {string[]} names the nodes
   * @param {{select: (node: string) => void, split: ((nodes: string[]) => void) | null}} actions the actions of a click and of a line
   */
  constructor(root, names, actions) {
    root.replaceChildren();
    this.actions = actions;
    this.scale = names.length <= 3 ? FEW : 1;
    root.classList.toggle("many", names.length > 3);
    this.links = svg("g", { class: "links" });
    this.dots = svg("g", { class: "dots" });
    this.bodies = svg("g");
    this.cut = svg("line", { class: "knife", visibility: "hidden" });
    root.append(this.links, this.dots, this.bodies, this.cut);
    this.nodes = new Map(names.map((name, i) => [name, this.#node(name, place(i, names.length))]));
    this.lines = new Map();
    for (const [i, from] of names.entries()) {
      for (const to of names.slice(i + 1))
        this.#link(from, to);
    }
    this.flights = [];
    root.onpointerdown = actions.split ? (event) => this.#draw(root, event) : null;
  }

  /** The user draws a line, and it splits the network between the nodes on its two sides. */
  #draw(root, down) {
    if (down.button !== 0 || down.target.closest(".node"))
      return;
    const at = (event) => new DOMPoint(event.clientX, event.clientY).matrixTransform(root.getScreenCTM().inverse());
    const from = at(down);
    let to = from;
    const move = (event) => {
      to = at(event);
      for (const [name, value] of Object.entries({ x1: from.x, y1: from.y, x2: to.x, y2: to.y, visibility: "visible" }))
        set(this.cut, name, value);
    };
    const drawing = new AbortController();
    const end = (event) => {
      drawing.abort();
      this.cut.setAttribute("visibility", "hidden");
      const side = [...this.nodes].filter(([, { at: node }]) =>
        (to.x - from.x) * (node.y - from.y) > (to.y - from.y) * (node.x - from.x)).map(([name]) => name);
      if (event.type === "pointerup" && Math.hypot(to.x - from.x, to.y - from.y) > SHORTEST_CUT
        && side.length > 0 && side.length < this.nodes.size)
        this.actions.split(side);
    };
    // The line also ends if the pointer is released outside the ring.
    root.setPointerCapture(down.pointerId);
    for (const [type, listener] of Object.entries({ pointermove: move, pointerup: end, lostpointercapture: end }))
      root.addEventListener(type, listener, { signal: drawing.signal });
  }

  /** Marks the node that the buttons below are for. */
  select(name) {
    for (const [node, { group }] of this.nodes)
      set(group, "aria-pressed", node === name);
  }

  /** Draws the nodes. */
  show(model) {
    const { faults } = model;
    const connected = largestGroup([...model.nodes.values()], faults);
    for (const node of model.nodes.values()) {
      const drawn = this.nodes.get(node.name);
      const { state } = node;
      const alive = node.link === "open" && state;
      const paused = faults?.paused.has(node.name) ?? false;
      const isolated = alive && !paused && !connected.includes(node);
      // The page still draws the request for votes and the votes for the new leader as moving messages.
      const drawing = reducedMotion.matches || model.slow > 1 || model.isStill ? 0 : 2 * TRAVEL_MS;
      const elected = alive && state.role === "leader" && model.now - node.leadsAt < drawing;
      const role = alive ? (state.canvassing || elected ? "candidate" : state.role) : "dead";
      const marks = [role, alive ? tint(state.term) : "", isolated ? "isolated" : "", paused ? "paused" : ""];
      set(drawn.group, "class", `node ${marks.join(" ")}`);
      setText(drawn.term, state ? `term ${lastDigits(state.term, 3)}` : "–");
      setText(drawn.role, elected ? "candidate" : caption(node, model, isolated));
      drawn.crown.style.display = role === "leader" ? "" : "none";
    }
    for (const [key, line] of this.lines) {
      const ends = key.split(" ");
      const cut = ends.some((name) => model.nodes.get(name).link !== "open") || Boolean(faults?.cuts(...ends));
      line.element.classList.toggle("cut", cut);
    }
  }

  /** Starts to draw new messages. */
  launch(messages, model) {
    for (const message of messages) {
      const [from, to] = [this.nodes.get(message.from), this.nodes.get(message.to)];
      if (!from || !to || this.flights.length >= MOST_DOTS)
        continue;
      if (reducedMotion.matches) {
        this.#flash(message);
        continue;
      }
      const time = message.delayMs ? Math.max(LEAST_TRAVEL_MS, message.delayMs) : TRAVEL_MS;
      const start = model.isStill ? model.now - STILL_AT * time
        : message.at + (model.slow === 1 && message.kind.endsWith("Reply") ? TRAVEL_MS : 0);
      const lands = !message.lost && model.nodes.get(message.to).link === "open"
        && !model.faults?.cuts(message.from, message.to);
      const dot = draw(message);
      dot.setAttribute("visibility", "hidden");
      this.dots.append(dot);
      this.flights.push({ dot, from: from.at, to: to.at, start, time, lands, rim: ARC * this.scale });
    }
  }

  /** Draws the next frame. */
  tick(now, model) {
    this.flights = this.flights.filter((flight) => move(flight, now));
    for (const node of model.nodes.values())
      this.#turn(this.nodes.get(node.name).arc, node, now, model);
    for (const line of this.lines.values()) {
      if (line.until && line.until < now) {
        line.until = 0;
        line.element.classList.remove("busy");
      }
    }
  }

  /** Removes all moving messages, for example when a recording jumps. */
  clear() {
    this.flights.forEach((flight) => flight.dot.remove());
    this.flights = [];
  }

  /** The arc shows the remaining time of the election timeout. A leader has none. */
  #turn(arc, node, now, model) {
    const follows = node.link === "open" && node.state && node.state.role !== "leader";
    if (!follows || !node.timer) {
      set(arc, "visibility", "hidden");
      return;
    }
    const most = Math.max(node.timer.span, model.settings.electionMaxMs * model.slow);
    const left = Math.min(1, Math.max(0, (node.timer.ends - now) / most));
    // With reduced motion the arc moves in a few large steps.
    const shown = reducedMotion.matches ? Math.ceil(left * 8) / 8 : left;
    set(arc, "visibility", "visible");
    set(arc, "stroke-dasharray", `${(shown * AROUND).toFixed(1)} ${AROUND.toFixed(1)}`);
  }

  #node(name, at) {
    const arc = svg("circle", { class: "timer", r: ARC, transform: "rotate(-90)", visibility: "hidden" });
    const term = svg("text", { class: "term", y: 17 }, "");
    const role = svg("text", { class: "role", y: 78 }, "");
    const crown = svg("path", { class: "crown", d: "M-13-60-16-76-7-69 0-79 7-69 16-76 13-60z" });
    const select = () => this.actions.select(name);
    const group = svg("g", {
      transform: `translate(${at.x} ${at.y}) scale(${this.scale})`, tabindex: 0, role: "button", "aria-label": name, "data-node": name,
      onclick: select,
      onkeydown: (event) => {
        if (event.key === "Enter" || event.key === " ") {
          event.preventDefault();
          select();
        }
      },
    },
      svg("circle", { class: "track", r: ARC }), arc, svg("circle", { class: "body", r: RADIUS }), crown,
      svg("text", { class: "name", y: -1 }, name), term, role);
    this.bodies.append(group);
    return { group, arc, term, role, crown, at };
  }

  #link(from, to) {
    const [a, b] = [this.nodes.get(from).at, this.nodes.get(to).at];
    const element = svg("line", { x1: a.x, y1: a.y, x2: b.x, y2: b.y });
    this.links.append(element);
    this.lines.set(`${from} ${to}`, { element, until: 0 });
  }

  /** With reduced motion the line lights up instead of a moving dot, and only for entries and elections. */
  #flash(message) {
    const line = this.lines.get(`${message.from} ${message.to}`) ?? this.lines.get(`${message.to} ${message.from}`);
    if (!line || (message.kind === "append" && !message.entries) || message.kind === "appendReply")
      return;
    line.until = message.at + FLASH_MS;
    line.element.classList.add("busy");
  }
}

function place(i, n) {
  if (n === 1)
    return CENTRE;
  const angle = -Math.PI / 2 + (2 * Math.PI * i) / n + (n === 2 ? Math.PI / 2 : 0);
  const [rx, ry] = n === 3 ? [226, 168] : [238, 158];
  const lift = n === 3 ? 32 : 12;
  return { x: Math.round(CENTRE.x + rx * Math.cos(angle)), y: Math.round(CENTRE.y + lift + ry * Math.sin(angle)) };
}

function caption(node, model, isolated) {
  if (model.faults?.paused.has(node.name))
    return "paused";
  switch (node.link) {
    case "connecting": return "connecting…";
    case "down": return model.faults || !model.witness ? "down" : "not reached";
    case "silent": return "no response";
    default: break;
  }
  if (!node.state)
    return "";
  const cut = isolated ? " · cut off" : "";
  if (node.state.canvassing)
    return `pre-vote: ${model.votesOf(node)} of ${model.majority}${cut}`;
  return node.state.role === "candidate" ? `votes: ${model.votesOf(node)} of ${model.majority}${cut}` : model.roleOf(node) + cut;
}

/** Every kind of message has its own shape, so that colour is not the only difference. */
function draw(message) {
  const term = tint(message.term);
  switch (message.kind) {
    case "append":
      return message.entries
        ? svg("rect", { class: `dot entries ${term}`, x: -6, y: -6, width: 12, height: 12, rx: 2.5 })
        : svg("circle", { class: "dot beat", r: 4 });
    case "vote": case "timeoutNow":
      return svg("path", { class: "dot vote", d: "M0-9 9 0 0 9-9 0z" });
    case "preVote":
      return svg("path", { class: "dot vote pre", d: "M0-8 8 0 0 8-8 0z" });
    case "voteReply": case "preVoteReply":
      return message.ok
        ? svg("path", { class: "dot yes", d: "M-8 0-2.5 6.5 8-6.5" })
        : svg("path", { class: "dot no", d: "M-6-6 6 6M6-6-6 6" });
    case "snapshot":
      return svg("rect", { class: "dot entries", x: -9, y: -9, width: 18, height: 18, rx: 4 });
    default:
      return svg("circle", { class: message.ok === false ? "dot no" : "dot reply", r: 3.6 });
  }
}

function move(flight, now) {
  const way = (now - flight.start) / flight.time;
  // A lost message fades halfway.
  const end = flight.lands ? 1 : 0.55;
  if (way >= end) {
    flight.dot.remove();
    return false;
  }
  if (way < 0)
    return true;
  // From circle to circle, beside the line, so that request and answer do not overlap.
  const [dx, dy] = [flight.to.x - flight.from.x, flight.to.y - flight.from.y];
  const length = Math.hypot(dx, dy);
  const rim = flight.rim / length;
  const along = rim + (1 - 2 * rim) * way;
  const [x, y] = [flight.from.x + dx * along - (dy / length) * 6, flight.from.y + dy * along + (dx / length) * 6];
  const { dot } = flight;
  dot.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
  dot.setAttribute("visibility", "visible");
  if (!flight.lands)
    dot.setAttribute("opacity", (1 - way / end).toFixed(2));
  return true;
}

// Divides a recording into steps of one message or one change of role. A node sends many of them in one event, and
// the events of different nodes arrive in any order, so at full speed a whole election may be three events.

import { Faults } from "./faults.js";

// How late the event with a cause can arrive after that with its effect. Less than the time between two elections.
const LATE_MS = 400;
const PHASES = ["canvassing", "preVote", "preVoteReply", "candidate", "vote", "voter", "voteReply", "leader", "follower"];
const SENT = {
  preVote: "a pre-vote request", vote: "a vote request", timeoutNow: "the order to start an election", snapshot: "part of a snapshot",
};
const ROLES = { canvassing: "starts a pre-vote", candidate: "is a candidate", leader: "leads", follower: "is a follower" };
const LINKS = { down: "is down", silent: "does not respond" };

/** The election that a piece of news belongs to, and its place in that; null for other news. */
export function phaseOf({ kind, role, leader, term }) {
  const name = kind !== "role" ? kind : role === "follower" && !leader ? "voter" : role;
  const place = PHASES.indexOf(name);
  // A pre-vote is for the term after the current one, and only its request has that term.
  return place < 0 ? null : { term: name === "canvassing" || name === "preVoteReply" ? term + 1 : term, place };
}

/**
 * The events of a recording, with at most one piece of news in each, and the causes in an election before their effects.
 * @param {import("./tape.js").Tape} tape
 */
export function inSteps({ records, simulated }) {
  const pieces = records.flatMap(divided);
  if (simulated)
    return pieces;
  // One for each node, with its next piece at the end.
  const queues = [...Map.groupBy(pieces.map((record, number) => ({ record, number })).reverse(), ({ record }) => record.node).values()];
  return pieces.map(() => {
    const open = queues.filter((queue) => queue.length > 0);
    let next = open.reduce((a, b) => a.at(-1).number < b.at(-1).number ? a : b);
    const { t } = next.at(-1).record;
    // A cause may have a cause on yet another node.
    for (let hops = 0; hops < open.length; hops++)
      next = open.find((queue) => queue !== next && hasCause(queue, next.at(-1).record, t + LATE_MS)) ?? next;
    return { ...next.pop().record, t };
  });
}

/** What an event of {@link inSteps} does to a model, in words; null for what a step passes, such as a heartbeat. */
export function stepText({ node, link, faults, frame }, model) {
  if (faults)
    return new Faults(faults).since(model.faults ?? new Faults()).map(([text]) => text).join(". ") || null;
  if (link)
    return model.nodes.get(node)?.link === link ? null : `${node} ${LINKS[link]}`;
  const item = frame?.news?.[0];
  if (item?.kind === "role")
    return `${node} ${item.role === "follower" && item.leader ? `follows ${item.leader}` : ROLES[item.role]} in term ${item.term}`;
  if (!item || model.nodes.get(item.to)?.link === "down")
    return null;
  const lost = item.lost ? ", which is lost" : "";
  if (item.kind === "voteReply" || item.kind === "preVoteReply")
    return `${node} ${item.ok ? "grants" : "refuses"} ${item.to} its ${item.kind === "voteReply" ? "vote" : "pre-vote"}${lost}`;
  // A leader repeats lost entries with each heartbeat.
  const what = item.entries && !item.lost ? `${item.entries} ${item.entries === 1 ? "entry" : "entries"}` : SENT[item.kind];
  return what ? `${node} sends ${item.to} ${what}${lost}` : null;
}

/** The state is that after the last piece of news. */
function divided(record) {
  const news = record.frame?.news ?? [];
  return news.length < 2 ? [record]
    : news.map((item, i) => ({ ...record, frame: { ...i === news.length - 1 && record.frame, news: [item] } }));
}

function hasCause(queue, effect, until) {
  const phase = ({ frame }) => frame?.news?.[0] && phaseOf(frame.news[0]);
  const later = phase(effect);
  for (let i = queue.length - 1; later && i >= 0 && queue[i].record.t <= until; i--) {
    const earlier = phase(queue[i].record);
    if (earlier && earlier.term === later.term && earlier.place < later.place)
      return true;
  }
  return false;
}

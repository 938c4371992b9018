// Shows the problems that a node reports. The node judges its group, and the page adds no verdict of its own.

import { code, el } from "./dom.js";

/** @typedef {{code: string, severity: string, member?: string, message: string, remedy?: string, command?: string}} Problem */

const toneOf = (severity) => severity === "critical" ? "critical" : "warning";

/**
 * A {@link Problem} with its cure. The troubleshooting page has a section for each code.
 * @param {Problem} problem
 * @param {string} [href] the view that has its details
 */
export const problemItem = ({ code: name, severity, member, message, remedy, command }, href) => el("li", { class: toneOf(severity) },
  el("p", { class: "about" }, el("span", { class: "severity" }, severity), el("b", {}, member ?? ""), code(name)),
  el("p", {}, message),
  el("p", { class: "remedy" }, remedy ?? "", href ? " " : "", href ? el("a", { href }, "Show them") : ""),
  command ? el("code", { class: "command" }, command) : "");

/** A {@link Problem} in one line. */
export const problemLine = ({ severity, member, message }) => el("li", { class: toneOf(severity) },
  el("span", { class: "severity" }, `${severity}: `), member ? el("b", {}, `${member}: `) : "", message);

/** An item that says why the page has no list. */
export const notice = (...parts) => el("li", {}, ...parts);

// Small helpers. They insert text as text and never as markup, so no data of a node can change the page.

const SVG = "http://www.w3.org/2000/svg";

/** The element with an id. */
export const byId = (id) => document.getElementById(id);

/** Makes an HTML element: el("button", { class: "x", onclick: f }, "text", child). */
export function el(name, attributes = {}, ...children) {
  return furnish(document.createElement(name), attributes, children);
}

/** Makes an SVG element. */
export function svg(name, attributes = {}, ...children) {
  return furnish(document.createElementNS(SVG, name), attributes, children);
}

/** Sets text only if it differs: then an unchanged page costs nothing, and a screen reader does not repeat it. */
export function setText(element, text) {
  const shown = visible(text);
  if (element.textContent !== shown)
    element.textContent = shown;
}

/** Sets an attribute only if it differs; null removes it. */
export function set(element, name, value) {
  if (value === null || value === undefined) {
    if (element.hasAttribute(name))
      element.removeAttribute(name);
  } else if (element.getAttribute(name) !== String(value)) {
    element.setAttribute(name, String(value));
  }
}

/** Replaces the children only after a change of their data: a screen reader announces each new one. */
export function replace(element, data, make) {
  const text = JSON.stringify(data);
  if (element.dataset.shown === text)
    return;
  element.dataset.shown = text;
  element.replaceChildren(...data.map(make));
}

/** A user's data, in a font for code. */
export const code = (text) => el("code", {}, text ?? "");

/** A button that looks like a link. */
export const link = (text, onclick) => el("button", { type: "button", class: "link", onclick }, text === "" ? '""' : text);

/** A time from now on, in its largest useful unit. */
export function within(ms) {
  const [unit, name] = [[86_400_000, "days"], [3_600_000, "hours"], [60_000, "min"]].find(([one]) => ms >= 2 * one) ?? [1000, "s"];
  return `in ${count(Math.max(1, Math.round(ms / unit)))} ${name}`;
}

/** The beginning of a text: a value can have a mebibyte. */
export const brief = (text, most) => text.length > most ? `${text.slice(0, most)}…` : text;

/** A number with separators. */
export const count = (number) => (number ?? 0).toLocaleString("en");

/** A number of bytes in its largest unit. */
export function size(bytes) {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** unit).toFixed(1))} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}`;
}

/** A number in at most `room` characters. After a restore, terms and indexes are long, and only their ends differ. */
export const lastDigits = (number, room) => String(number).length <= room ? String(number) : `’${String(number).slice(1 - room)}`;

/** The class for a term's colour, one of eight. */
export const tint = (term) => `t${term % 8}`;

/** A time of day with seconds. */
export const clock = (ms) => new Date(ms).toLocaleTimeString("en-GB");

/** A date and a time with its zone, as the raft command accepts it. */
export const moment = (time) => new Date(time).toLocaleString("sv", { timeZoneName: "shortOffset" });

/** Whether the user prefers reduced motion. */
export const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

function furnish(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on"))
      element.addEventListener(name.slice(2), value);
    else
      set(element, name, value);
  }
  element.append(...children.map(visible));
  return element;
}

// Unicode's marks for the direction of text would reverse what follows them, also in neighbouring items.
function visible(text) {
  return typeof text !== "string" ? text
    : text.replace(/[\u202a-\u202e\u2066-\u2069]/g, (mark) => `\\u${mark.charCodeAt(0).toString(16)}`);
}

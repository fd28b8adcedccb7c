// Draws the group: a ring as a circle, a leader with its followers as a star, and members without a leader as a mesh.

import { h, s, setText } from "./dom.js";
import { bytes, condition, count, reason, shortNames } from "./words.js";

const GHOST_MILLIS = 60_000;
const NODE = 25;
// In a larger group, members are dots with their names around the circle.
const CROWD = 8;

export class Figure {
  #nodes = new Map();
  #ghosts = new Map();
  #shape = "";
  #group;

  constructor(place) {
    this.links = s("g", { class: "links" });
    // The moving dots are in separate layers below the drawing, so that the browser can move them without redrawing
    // anything.
    this.tokens = h("div", { class: "tokens", "aria-hidden": "true" });
    this.people = s("g");
    const arrow = s("marker", { id: "arrow", viewBox: "0 0 8 8", refX: 5, refY: 4, markerWidth: 7, markerHeight: 7, orient: "auto" }, s("path", { d: "M0 0L8 4L0 8Z" }));
    this.svg = s("svg", { role: "img" }, s("defs", {}, arrow), this.links, this.people);
    place.append(this.tokens, this.svg);
    new ResizeObserver(() => this.#resized()).observe(place);
    this.place = place;
  }

  // Shows the current state of the group. Members that have left fade out.
  show(group, events) {
    this.#group = group;
    for (const event of events) {
      for (const [name, why] of Object.entries(event.left ?? {})) {
        if (Date.now() - event.time < GHOST_MILLIS) {
          this.#ghosts.set(name, { why, until: event.time + GHOST_MILLIS });
        }
      }
    }
    this.#draw(false);
  }

  // Redraws the figure after a resize. There is no animation, because no member has changed its position in the group.
  #resized() {
    if (this.#group) {
      this.svg.classList.add("still");
      this.#draw(true);
      this.svg.getBoundingClientRect();
      this.svg.classList.remove("still");
    }
  }

  #draw(resized) {
    const group = this.#group;
    const crowd = group.members.length > CROWD;
    // A large group gets more room on the page. Set the class first, because it changes the size of the drawing.
    this.place.parentElement.classList.toggle("crowd", crowd);
    const size = { ...this.#size(crowd, group.members.length), rate: group.rate ?? 0 };
    const ring = group.stack.protocol === "ring";
    const leader = ring ? undefined : group.members.find((member) => member.role === "leader");
    const places = arrange(group.members, leader, size);
    this.svg.setAttribute("aria-label", group.members.map((member) => `${member.name}, ${condition(member)}`).join("; "));
    this.#people(group.members, places, size);
    const shape = [group.stack.protocol, leader?.name, size.width, size.radius, ...group.members.map((m) => m.name + m.linkTo + m.linkFrom)].join();
    if (shape !== this.#shape || resized) {
      this.#shape = shape;
      this.links.replaceChildren(...(ring ? arcs(group, places, size) : leader ? spokes(group, leader, places) : mesh(group, places, size)));
      this.tokens.replaceChildren(...(ring ? beads(group, size) : leader && !crowd ? sparks(group, leader, places) : []));
    }
    this.tokens.dataset.busy = Math.min(3, Math.floor(Math.log10(1 + (group.rate ?? 0)) / 1.5));
  }

  #size(crowd, members) {
    const width = Math.max(280, this.place.clientWidth);
    const height = Math.max(250, this.place.clientHeight);
    this.svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
    const narrow = width < 480;
    const middle = { width, narrow, crowd, x: width / 2, y: height / 2 };
    if (!crowd) {
      return { ...middle, node: NODE, radius: Math.min(width / 2 - (narrow ? 40 : 88), height / 2 - 52, 140) };
    }
    const radius = Math.min(width, height) / 2 - (narrow ? 66 : 120);
    return { ...middle, node: Math.min(12, (2 * radius) / members), radius };
  }

  #node(name) {
    if (!this.#nodes.has(name)) {
      const node = new Node(name);
      this.#nodes.set(name, node);
      this.people.append(node.element);
    }
    return this.#nodes.get(name);
  }

  // The last members that have left are shown in the corner for a minute, if there is room. The history keeps them for longer.
  #people(members, places, size) {
    const here = members.map((member) => member.name);
    this.#ghosts = new Map([...this.#ghosts].filter(([name, ghost]) => !here.includes(name) && ghost.until > Date.now()));
    const ghosts = size.crowd ? [] : [...this.#ghosts].slice(size.narrow ? -2 : -3);
    const shown = [...here, ...ghosts.map(([name]) => name)];
    const short = shortNames(shown, size.crowd ? 7 : 6);
    members.forEach((member, i) => this.#node(member.name).show(member, short[i], places.get(member.name), size));
    ghosts.forEach(([name, ghost], i) => this.#node(name).leave(ghost, short[members.length + i], i));
    for (const [name, node] of this.#nodes) {
      if (!shown.includes(name)) {
        node.element.remove();
        this.#nodes.delete(name);
      }
    }
  }
}

function write(element, attributes, text) {
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.textContent = text;
}

class Node {
  constructor(name) {
    this.ring = s("circle", { class: "role" });
    this.body = s("circle", { class: "body" });
    this.name = s("text", { dy: "0.35em" });
    this.role = s("text", { class: "about" });
    this.more = s("text", { class: "about" });
    this.title = s("title");
    this.fullName = name;
    this.element = s("g", {}, this.ring, this.body, this.name, this.role, this.more, this.title);
  }

  show(member, name, place, { narrow, rate }) {
    const words = member.suspected || member.role !== "member" ? condition(member) : member.self ? "this node" : "";
    // A delay of less than half a second is normal, because frames are in flight.
    const late = member.behind > Math.max(100, rate / 2);
    const busy = late ? `${count(member.behind)} behind` : member.inFlightBytes > 0 ? `${bytes(member.inFlightBytes)} in flight` : "";
    this.#place(`${member.role}${member.suspected ? " suspected" : ""}${late ? " late" : ""}`, at(place.x, place.y), place.node);
    setText(this.title, this.fullName);
    if (place.outside) {
      this.#outside(narrow ? name : [name, words, late ? busy : ""].filter(Boolean).join(", "), place);
    } else {
      this.#inside(name);
      this.#label(words, narrow && !late ? "" : busy, place);
    }
  }

  #place(kind, transform, radius) {
    this.element.setAttribute("class", `node ${kind}`);
    this.element.style.transform = transform;
    this.body.setAttribute("r", radius);
    this.ring.setAttribute("r", radius + Math.min(5, radius / 3));
  }

  #inside(name) {
    write(this.name, { class: "name", x: 0, transform: "", "text-anchor": "middle" }, name);
    this.name.style.fontSize = `${Math.min(16, 64 / name.length)}px`;
  }

  // Writes the name outside the circle, along the radius, turned so that it reads from left to right.
  #outside(text, place) {
    const { angle, node } = place;
    const left = Math.cos(angle) < -0.001;
    const turn = (angle * 180) / Math.PI + (left ? 180 : 0);
    this.name.style.fontSize = "";
    write(this.name, { class: "outside", x: (left ? -1 : 1) * (node + 7), transform: `rotate(${turn})`, "text-anchor": left ? "end" : "start" }, text);
    this.#label("", "", place);
  }

  #label(first, second, { side, up }) {
    const x = side * (NODE + 13);
    const y = side ? (first && second ? -3 : 5) : up ? -(NODE + (second ? 27 : 13)) : NODE + 22;
    const anchor = side > 0 ? "start" : side < 0 ? "end" : "middle";
    write(this.role, { x, y, "text-anchor": anchor }, first);
    write(this.more, { x, y: y + (first ? 15 : 0), "text-anchor": anchor }, second);
  }

  leave({ why }, name, row) {
    this.#place("gone", `translate(${22 + row * 50}px, 32px) scale(0.8)`, NODE);
    this.#inside(name);
    this.#label(["died", "silent", "excluded", "ejected"].includes(why) ? why : "left", "", { side: 0, up: false });
    setText(this.title, `${this.fullName} left${why === "left" ? " gracefully" : `: ${reason(why)}`}`);
  }
}

// Returns the position of each member: on a circle in the order of ranks, with the leader in the middle.
function arrange(members, leader, size) {
  const around = members.filter((member) => member !== leader);
  const places = new Map();
  const aside = around.length === 1 && leader ? size.radius / 2 : 0;
  if (leader) {
    places.set(leader.name, { x: size.x - aside, y: size.y, side: 0, up: false, node: NODE });
  }
  const first = around.length === 2 ? Math.PI : aside ? 0 : -Math.PI / 2;
  around.forEach((member, i) => {
    const angle = first + (2 * Math.PI * i) / around.length;
    const alone = members.length === 1 ? 0 : size.radius;
    const side = Math.abs(Math.cos(angle)) < 0.3 || !alone || size.narrow ? 0 : Math.sign(Math.cos(angle));
    places.set(member.name, { x: size.x - aside + alone * Math.cos(angle), y: size.y + alone * Math.sin(angle), side, up: Math.sin(angle) < -0.1 && alone > 0, angle, node: size.node, outside: size.crowd });
  });
  return places;
}

const broken = (member) => !member.self && (!member.linkTo || !member.linkFrom);

function arcs(group, places, size) {
  if (group.members.length < 2) {
    return [];
  }
  const gap = size.crowd ? 0 : (NODE + 9) / size.radius;
  const at = (angle) => `${size.x + size.radius * Math.cos(angle)} ${size.y + size.radius * Math.sin(angle)}`;
  return group.members.map((member, i) => {
    const next = group.members[(i + 1) % group.members.length];
    const from = places.get(member.name).angle + gap;
    const to = places.get(member.name).angle + (2 * Math.PI) / group.members.length - gap;
    const cut = (member.self && broken(next)) || (next.self && broken(member));
    return s("path", { class: cut ? "link broken" : "link", "marker-end": size.crowd ? undefined : "url(#arrow)", d: `M${at(from)}A${size.radius} ${size.radius} 0 0 1 ${at(to)}` });
  });
}

function spokes(group, leader, places) {
  return group.members
    .filter((member) => member !== leader)
    .map((member) => {
      const [from, to] = between(places.get(leader.name), places.get(member.name));
      return s("path", { class: broken(member) || broken(leader) ? "link broken" : "link", "marker-end": places.get(member.name).outside ? undefined : "url(#arrow)", d: `M${from.x} ${from.y}L${to.x} ${to.y}` });
    });
}

// Draws the links of a protocol without a leader. The console does not know which links such a protocol uses, so it
// draws no arrows. In a large group, it draws only this node's links.
function mesh(group, places, size) {
  return group.members
    .flatMap((one, i) => group.members.slice(i + 1).map((other) => [one, other]))
    .filter(([one, other]) => !size.crowd || one.self || other.self)
    .map(([one, other]) => {
      const [from, to] = between(places.get(one.name), places.get(other.name));
      const cut = (one.self && broken(other)) || (other.self && broken(one));
      return s("path", { class: cut ? "link broken" : "link", d: `M${from.x} ${from.y}L${to.x} ${to.y}` });
    });
}

function between(a, b) {
  const far = Math.hypot(b.x - a.x, b.y - a.y);
  const step = { x: (b.x - a.x) / far, y: (b.y - a.y) / far };
  return [{ x: a.x + step.x * (a.node + 9), y: a.y + step.y * (a.node + 9) }, { x: b.x - step.x * (b.node + 9), y: b.y - step.y * (b.node + 9) }];
}

const at = (x, y) => `translate(${x}px, ${y}px)`;

function bead(kind, transform) {
  const made = h("i", { class: `bead b${kind}` });
  made.style.transform = transform;
  return made;
}

// Returns dots that move in the direction of the ring. The busier the group is, the more dots are shown.
function beads(group, size) {
  if (group.members.length < 2) {
    return [];
  }
  const turning = h("div", { class: "turning" });
  for (let i = 0; i < 8; i++) {
    const angle = (i * Math.PI) / 4;
    turning.append(bead(i % 4 === 0 ? 0 : i % 2 === 0 ? 1 : 2, at(size.radius * Math.cos(angle), size.radius * Math.sin(angle))));
  }
  turning.style.left = `${size.x}px`;
  turning.style.top = `${size.y}px`;
  return [turning];
}

function sparks(group, leader, places) {
  const still = matchMedia("(prefers-reduced-motion: reduce)").matches;
  return group.members
    .filter((member) => member !== leader && !still)
    .map((member) => {
      const [from, to] = between(places.get(leader.name), places.get(member.name));
      const spark = bead(0, at(from.x, from.y));
      spark.animate([{ transform: at(from.x, from.y) }, { transform: at(to.x, to.y) }], { duration: 1400, iterations: Infinity, easing: "ease-in-out" });
      return spark;
    });
}

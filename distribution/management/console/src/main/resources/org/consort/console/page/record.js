// The history of the group, and the messages delivered last.

import { h, setText } from "./dom.js";
import { bytes, clock, event as words, list, settings } from "./words.js";

const kind = (event) => {
  if (event.type === "view") {
    return Object.keys(event.left).length > 0 ? ["left", "–"] : event.joined.length > 0 ? ["joined", "+"] : ["view", "="];
  }
  return { stack: ["switch", "⇄"], suspicion: ["doubt", "?"], state: ["state", "i"], divergence: ["left", "!"] }[event.type] ?? ["state", "i"];
};

export class History {
  #rows = new WeakMap();

  constructor(place) {
    this.list = h("ol", { class: "history" });
    place.append(this.list);
  }

  // Shows these events, newest first. Rows that are there already stay, so the user's text selection is kept.
  show(events) {
    for (const event of events.filter((each) => !this.#rows.has(each))) {
      this.#rows.set(event, row(event));
      this.list.prepend(this.#rows.get(event));
    }
    while (this.list.children.length > events.length) {
      this.list.lastElementChild.remove();
    }
  }
}

function row(event) {
  const [name, sign] = kind(event);
  const ago = h("time", { datetime: new Date(event.time).toISOString(), title: new Date(event.time).toString() }, clock(event.time));
  const note = event.type === "view" ? `view ${event.number}: ${list(event.members)}` : event.type === "stack" ? `epoch ${event.epoch}: ${settings(event.stack) || "default settings"}` : "";
  return h("li", { class: name }, ago, h("span", { class: "sign", "aria-hidden": "true" }, sign), h("span", {}, `${words(event)}.`, h("small", {}, note)));
}

export class Log {
  #page = [];

  // onFind receives the search text, which is kept in the URL.
  constructor(place, onFind) {
    this.find = h("input", { type: "search", placeholder: "text, sender or position", "aria-label": "Search these messages", oninput: () => { onFind(this.find.value); this.#draw(); } });
    this.button = h("button", { type: "button", onclick: () => this.load() }, "Refresh");
    this.status = h("span", { class: "hint", role: "status" });
    this.rows = h("tbody");
    place.append(h("p", { class: "tools" }, this.find, this.button, this.status), h("div", { class: "scroll" }, h("table", { class: "log" }, h("thead", {}, h("tr", {}, ["Position", "Sender", "Size", "Message"].map((title) => h("th", { scope: "col" }, title)))), this.rows)));
  }

  search(text) {
    if (text !== this.find.value) {
      this.find.value = text;
      this.#draw();
    }
  }

  // Loads a page of the last messages. This happens only when the user asks for it; they are never streamed.
  async load() {
    this.button.disabled = true;
    setText(this.status, "Listening…");
    try {
      const answer = await fetch(`/v1/groups/${encodeURIComponent(this.group)}/deliveries?limit=200`);
      const told = await answer.json();
      this.#page = answer.ok ? told.deliveries : [];
      this.#draw(answer.ok ? "" : told.detail);
    } catch {
      this.#draw("This node is not responding. Try again, or open the console of another member.");
    }
    this.button.disabled = false;
  }

  #draw(trouble) {
    const wanted = this.find.value.trim().toLowerCase();
    const found = this.#page.filter((each) => !wanted || [each.text ?? "", each.sender, place(each)].some((text) => text.toLowerCase().includes(wanted)));
    this.rows.replaceChildren(...found.map((each) =>
      h("tr", {}, h("td", { class: "place" }, place(each)), h("td", {}, each.sender), h("td", { class: "number" }, bytes(each.size)), h("td", { class: "text" }, each.text ?? `${each.base64} (base64)`))));
    const all = this.#page.length;
    setText(this.status, trouble || (all === 0 ? "No messages yet. This node records messages for the next 30 seconds: send one, then refresh." : wanted ? `${found.length} of ${all}` : `The last ${all}, newest first.`));
  }
}

const place = (message) => `${message.receipt.epoch}:${message.receipt.index}`;

// Shows the stack of the group in layers, and changes it.

import { byId, h, setText } from "./dom.js";
import { problem } from "./feed.js";
import { count, isDurable, micros, plural, sentence, settings, since, stack as words } from "./words.js";

const LAYERS = [
  ["protocol", "Protocol", "orders messages"],
  ["transport", "Transport", "sends frames"],
];
const PAUSES_MILLIS = 15_000;

const fixed = (title, about, text) => h("p", { class: "layer" }, h("span", { class: "title" }, title, h("small", {}, about)), h("span", { class: "fixed" }, text));

// Says what happens to the settings of the protocol. Another protocol has other settings, so it starts with its defaults.
function consequences(now, wanted) {
  if (!settings(now)) {
    return "";
  }
  if (wanted.protocol === now.protocol) {
    return h("p", {}, `It keeps its settings: ${settings(now)}.`);
  }
  const storage = isDurable(now) ? " The group will no longer be durable: its log on disk is deleted, and its state is then only in memory." : "";
  return h("p", { class: "trouble" }, `These settings of ${now.protocol} are dropped, and do not return if you switch back: ${settings(now)}.${storage}`);
}

export class Stack {
  #group;
  #modules = { protocols: [], transports: [] };
  #drawn = "";
  #last;
  #change;

  constructor(form) {
    this.form = form;
    this.layers = h("div");
    this.button = h("button", { class: "primary", disabled: true }, "Switch…");
    this.hint = h("span", { class: "hint" });
    form.append(this.layers, h("p", { class: "act" }, this.button, this.hint));
    form.addEventListener("change", () => this.#choose());
    form.addEventListener("submit", (submit) => {
      submit.preventDefault();
      this.#confirm();
    });
    this.dialog = byId("dialog");
    this.#load();
  }

  async #load() {
    const answer = await fetch("/v1/modules").catch(() => undefined);
    if (answer?.ok) {
      this.#modules = await answer.json();
    }
  }

  // The time of the last change comes from the events.
  show(group, events) {
    this.#group = group;
    this.#last = events.findLast((event) => event.type === "stack");
    const now = JSON.stringify([group.name, group.stack, this.#modules]);
    if (now !== this.#drawn) {
      this.#drawn = now;
      this.layers.replaceChildren(
        fixed("Models", "provide the APIs", (group.models ?? []).join(", ") || "none"),
        ...LAYERS.map((layer) => this.#layer(...layer)),
        fixed("Storage", "keeps the state", isDurable(group.stack) ? "durable, with a log on disk" : "in memory"),
        fixed("Settings", "of the protocol", settings(group.stack) || "defaults"),
      );
    }
    this.#choose();
    this.#pauses();
  }

  #remember() {
    const pauses = this.#group.members.filter((member) => member.pauses > 0).map((member) => member.lastPauseMicros);
    const [least, most] = [micros(Math.min(...pauses)), micros(Math.max(...pauses))];
    const told = this.#last && pauses.length > 0 ? `Switched ${since(this.#last.time)} ago; deliveries paused for ${least === most ? most : `${least} to ${most}`}.` : "The group keeps running during a switch.";
    setText(this.hint, this.#group.state !== "ACTIVE" ? "Only an active group can switch." : this.button.disabled ? told : "");
  }

  #layer(name, title, about) {
    const current = this.#group.stack[name];
    const offered = this.#modules[{ protocol: "protocols", transport: "transports" }[name]];
    const options = [...new Set([...offered, current])].filter((option) => option);
    return h("fieldset", { class: "layer" }, h("legend", { class: "title" }, title, h("small", {}, about)), h("span", { class: "options" }, options.map((option) =>
      h("label", {}, h("input", { type: "radio", name, value: option, checked: option === current }), h("span", {}, option, option === current ? h("small", { class: "used" }, "in use") : "")))));
  }

  #wanted() {
    const chosen = Object.fromEntries(new FormData(this.form));
    const now = this.#group.stack;
    return { ...chosen, settings: chosen.protocol === now.protocol ? now.settings : {} };
  }

  #choose() {
    const wanted = this.#wanted();
    const same = LAYERS.every(([name]) => wanted[name] === this.#group.stack[name]);
    this.button.disabled = same || this.#group.state !== "ACTIVE";
    setText(this.button, same ? "Switch…" : `Switch to ${words(wanted)}…`);
    this.#remember();
  }

  #confirm() {
    const wanted = this.#wanted();
    const now = this.#group.stack;
    const members = this.#group.members.length;
    const title = `Switch ${this.#group.name} to ${words(wanted)}?`;
    const how = `It runs on ${words(now)}, and will run on ${words(wanted)}. ${members === 1 ? "Its member" : `Each of its ${members} members`} first checks that it can run the new stack; if any check fails, nothing changes. Then all members switch at the same position in the log. Deliveries pause, usually for a few milliseconds, and no message is lost.`;
    this.#fill(title, [h("p", {}, how), consequences(now, wanted)], [
      h("button", { type: "button", id: "cancel", onclick: () => this.dialog.close() }, "Cancel"),
      h("button", { type: "button", class: "primary", id: "confirm", onclick: () => this.#switch(wanted) }, "Switch"),
    ]);
    this.dialog.showModal();
    byId(isDurable(now) && !isDurable(wanted) ? "cancel" : "confirm").focus();
  }

  #fill(title, content, buttons) {
    this.dialog.replaceChildren(h("h2", { id: "dialog-title" }, title), ...content, h("p", { class: "act" }, ...buttons));
  }

  async #switch(wanted) {
    const group = this.#group;
    this.#fill(`Switching to ${words(wanted)}`, [
      h("progress", { "aria-label": "Switching" }),
      h("p", { role: "status" }, `Preparing the new stack on ${plural(group.members.length, "member")}. The current stack keeps running.`),
    ], []);
    const before = new Map(group.members.map((member) => [member.name, member.pauses ?? 0]));
    let changed;
    let answer;
    const why = await problem(async () => {
      answer = await fetch(`/v1/groups/${encodeURIComponent(group.name)}/stack`, { method: "PUT", headers: { "Content-Type": "application/json" }, body: JSON.stringify(wanted) });
      changed = answer.ok ? await answer.clone().json() : undefined;
      return answer;
    });
    const close = h("button", { type: "button", class: "primary", onclick: () => this.dialog.close() }, "Close");
    if (why) {
      this.form.reset();
      this.#choose();
      // After a timeout, the group may still switch.
      this.#fill(answer && answer.status !== 504 ? "The group has not switched" : "The outcome of the switch is not known yet", [h("p", { class: "trouble", role: "alert" }, sentence(why))], [close]);
    } else {
      const rows = h("tbody", { id: "pauses" });
      this.#change = { before, rows, until: Date.now() + PAUSES_MILLIS };
      this.#fill(`The group runs on ${words(wanted)}`, [
        h("p", { role: "status" }, `All members switched after entry ${count(changed.lastIndex)}. Deliveries paused for`),
        h("table", { class: "pauses" }, rows),
      ], [close]);
      this.#pauses();
    }
    // If the user has closed the dialog meanwhile, open it again to show the result.
    if (!this.dialog.open) {
      this.dialog.showModal();
    }
    close.focus();
  }

  // Shows how long the stack change paused each member. The members' reports arrive within a second or two.
  #pauses() {
    const change = this.#change;
    if (!change) {
      return;
    }
    const told = this.#group.members.map((member) => ({ name: member.name, micros: member.pauses > (change.before.get(member.name) ?? 0) ? member.lastPauseMicros : undefined }));
    const most = Math.max(...told.map((member) => member.micros ?? 0), 1);
    change.rows.replaceChildren(...told.map((member) => {
      const bar = h("span", { class: "bar" });
      bar.style.width = `${(100 * (member.micros ?? 0)) / most}%`;
      return h("tr", {}, h("th", { scope: "row" }, member.name), h("td", { class: "measure" }, bar), h("td", { class: "number" }, member.micros === undefined ? "…" : micros(member.micros)));
    }));
    if (told.every((member) => member.micros !== undefined) || Date.now() > change.until) {
      this.#change = undefined;
    }
  }
}

// A plot of one quantity over the last two minutes, with the events of that time.

import { h, s, setText } from "./dom.js";

const HEIGHT = 96;
const SPAN_MILLIS = 120_000;
const GAP_MILLIS = 4000;

export class Plot {
  #points = [];
  #marks = [];
  #at;
  #now;

  // read returns the value of a sample, and upper returns the top of a band above that value. write formats these
  // numbers, and note returns a text about the last sample. If floor is set, the scale is logarithmic above it.
  constructor(place, { title, about, read, write, upper, floor, note = () => "" }) {
    Object.assign(this, { read, write, upper, floor, note });
    this.more = h("p", { class: "axis" });
    this.value = h("output", {}, "–");
    this.when = h("span", { class: "when" });
    this.top = h("span", { class: "most" });
    this.area = s("path", { class: "area" });
    this.line = s("path", { class: "curve" });
    this.events = s("g", { class: "events" });
    this.cursor = s("line", { class: "cursor", y1: 0, y2: HEIGHT });
    this.svg = s("svg", { height: HEIGHT, preserveAspectRatio: "none", tabindex: 0, role: "img", "aria-label": `${title}: use the arrow keys to read values` }, this.area, this.line, this.events, this.cursor);
    place.append(h("figcaption", {}, h("h2", { title: about }, title), h("p", {}, this.value, this.when)), h("div", { class: "sheet" }, this.top, floor ? h("span", { class: "most least" }, write(floor)) : "", this.svg), h("p", { class: "axis" }, h("span", {}, "2 min ago"), h("span", {}, "now")), this.more);
    this.svg.addEventListener("pointermove", (move) => this.#point(move.offsetX / this.svg.clientWidth));
    this.svg.addEventListener("pointerleave", () => this.#point());
    this.svg.addEventListener("blur", () => this.#point());
    this.svg.addEventListener("keydown", (key) => {
      const step = { ArrowLeft: -1, ArrowRight: 1 }[key.key];
      if (step) {
        key.preventDefault();
        this.#point(Math.max(0, Math.min(1, (this.#at ?? 1) + step / 60)));
      }
    });
  }

  show(samples, events) {
    this.#points = samples.map((sample) => ({ time: sample.time, value: this.read(sample), most: this.upper?.(sample) })).filter((point) => point.value !== undefined);
    this.#now = samples.at(-1).time;
    this.#marks = events.filter((event) => event.type === "stack" || event.type === "view");
    setText(this.more, this.note(samples.at(-1)));
    this.#draw();
  }

  #point(at) {
    this.#at = at;
    this.#draw();
  }

  #draw() {
    const width = this.svg.clientWidth || 300;
    const now = this.#now ?? Date.now();
    const most = ceiling(Math.max(...this.#points.map((point) => point.most ?? point.value), 2 * (this.floor ?? 0.5)));
    const x = (time) => width * (1 - (now - time) / SPAN_MILLIS);
    const part = (value) => (this.floor ? Math.log(Math.max(1, value / this.floor)) / Math.log(most / this.floor) : value / most);
    const y = (value) => HEIGHT - 1 - (HEIGHT - 8) * part(value);
    const shown = this.#points.filter((point) => now - point.time < SPAN_MILLIS);
    const runs = contiguousRuns(shown);
    const path = (points, of) => points.map((point, i) => `${i ? "L" : "M"}${x(point.time).toFixed(1)} ${y(of(point)).toFixed(1)}`).join("");
    const under = (run) => (this.upper ? path([...run].reverse(), (point) => point.most ?? point.value).replace("M", "L") : `L${x(run.at(-1).time)} ${HEIGHT}L${x(run[0].time)} ${HEIGHT}`);
    const curves = runs.map((run) => path(run, (point) => point.value));
    this.svg.setAttribute("viewBox", `0 0 ${width} ${HEIGHT}`);
    this.line.setAttribute("d", curves.join(""));
    this.area.setAttribute("d", runs.map((run, i) => `${curves[i]}${under(run)}Z`).join(""));
    this.events.replaceChildren(...this.#marks.filter((mark) => now - mark.time < SPAN_MILLIS).map((mark) => s("line", { class: mark.type, x1: x(mark.time), x2: x(mark.time), y1: 0, y2: HEIGHT })));
    setText(this.top, this.write(most));
    this.#read(shown, now, x);
  }

  #read(shown, now, x) {
    const wanted = this.#at === undefined ? now : now - SPAN_MILLIS * (1 - this.#at);
    // The current value comes only from the last sample, and the cursor shows no value in a gap.
    const near = shown.filter((point) => (this.#at === undefined ? point.time === now : Math.abs(point.time - wanted) < GAP_MILLIS / 2));
    const nearest = near.reduce((best, point) => (best && Math.abs(best.time - wanted) < Math.abs(point.time - wanted) ? best : point), undefined);
    this.cursor.toggleAttribute("hidden", this.#at === undefined || !nearest);
    if (nearest) {
      this.cursor.setAttribute("x1", x(nearest.time));
      this.cursor.setAttribute("x2", x(nearest.time));
    }
    setText(this.value, nearest ? this.write(nearest.value, nearest.most) : "–");
    setText(this.when, this.#at === undefined || !nearest ? "" : `${Math.round((now - nearest.time) / 1000)} s ago`);
  }
}

// Splits the points into runs of consecutive samples, so that the curve has gaps where samples are missing.
function contiguousRuns(points) {
  const runs = [];
  for (const point of points) {
    const run = runs.at(-1);
    if (run && point.time - run.at(-1).time < GAP_MILLIS) {
      run.push(point);
    } else {
      runs.push([point]);
    }
  }
  return runs;
}

// Rounds up to 1, 2, 5, 10 and so on, so that the scale does not change all the time.
function ceiling(value) {
  const ten = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map((step) => step * ten).find((step) => step >= value);
}

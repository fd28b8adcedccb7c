// Reads the event stream of a group, which reports the group's state and load once a second, however busy the group is.

import { clock } from "./words.js";

const TIMEOUT_MILLIS = 4000;
const RETRY_MILLIS = 2000;

export class Feed {
  #source;
  #heard = Date.now();

  // onPulse receives a sample each second. onProblem receives a problem with its remedy, or "" when it is resolved.
  constructor(group, onPulse, onProblem) {
    this.group = group;
    this.onPulse = onPulse;
    this.onProblem = onProblem;
    this.#open();
    setInterval(() => this.#look(), 1000);
  }

  #open() {
    this.#source = new EventSource(`/v1/groups/${encodeURIComponent(this.group)}/pulse`);
    this.#source.onmessage = (message) => {
      this.#heard = Date.now();
      this.onProblem("");
      this.onPulse(JSON.parse(message.data));
    };
    this.#source.onerror = () => this.#lost();
  }

  async #lost() {
    if (this.#source.readyState !== EventSource.CLOSED) {
      return;
    }
    // The browser stops reconnecting if the response is not a stream. In that case, an ordinary request gets the
    // reason.
    const why = await problem(() => fetch(`/v1/groups/${encodeURIComponent(this.group)}`));
    this.#heard = Date.now();
    this.onProblem(why || "The connection to this node was closed. Reconnecting.");
    setTimeout(() => this.#open(), RETRY_MILLIS);
  }

  #look() {
    if (Date.now() - this.#heard > TIMEOUT_MILLIS) {
      // The text stays the same, because screen readers announce each change.
      this.onProblem(
        `This node has not responded since ${clock(this.#heard)}, so this page is out of date. If its process has exited, restart it or open the console of another member.`,
      );
    }
  }
}

// Returns the detail of a problem response, or "" if the request succeeded.
export async function problem(ask) {
  try {
    const answer = await ask();
    return answer.ok ? "" : ((await answer.json()).detail ?? answer.statusText);
  } catch {
    return "This node is not responding. If its process has exited, restart it or open the console of another member.";
  }
}

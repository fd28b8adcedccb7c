// Asks the node for its health and for the state of a group. It uses no stream, because a browser has only six
// connections to a server, which all tabs share.

import { clock, sentence } from "./words.js";

const TIMEOUT_MILLIS = 5000;
const ADVICE = "If its process has exited, restart it or open the console of another member.";

// A request that has failed. The message says why, and what to do.
export class Trouble extends Error {
  constructor(message, needsLogin) {
    super(message);
    this.needsLogin = needsLogin;
  }
}

export class Feed {
  #heard = Date.now();
  #cursor;

  // Returns the response to a request for /v1/PATH, or throws a Trouble.
  async get(path) {
    let answer;
    let body;
    try {
      answer = await fetch(`/v1/${path}`, { signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
      body = await answer.json();
    } catch {
      // The text stays the same, because screen readers announce each change.
      throw new Trouble(`This node has not responded since ${clock(this.#heard)}, so this page is out of date. ${ADVICE}`);
    }
    this.#heard = Date.now();
    if (answer.status === 401) {
      throw new Trouble("The node no longer accepts your login. Reload the page, and log in with a valid token.", true);
    }
    if (!answer.ok) {
      throw new Trouble(sentence(body.detail ?? answer.statusText));
    }
    return body;
  }

  // Returns the state and load of a group, and the events since the last call.
  async pulse(group) {
    const pulse = await this.get(`groups/${encodeURIComponent(group)}/pulse/latest${this.#cursor ? `?after=${this.#cursor}` : ""}`);
    this.#cursor = pulse.cursor;
    return pulse;
  }
}

// Returns the detail of a problem response, or "" if the request succeeded.
export async function problem(ask) {
  try {
    const answer = await ask();
    return answer.ok ? "" : ((await answer.json()).detail ?? answer.statusText);
  } catch {
    return `This node is not responding. ${ADVICE}`;
  }
}

// The selection of the page. It is kept in the URL after '#', so that a link to it can be shared.

export const selection = () => new URLSearchParams(location.hash.slice(1));

function withParameter(name, value) {
  const now = selection();
  if (value) {
    now.set(name, value);
  } else {
    now.delete(name);
  }
  return `#${now}`;
}

// Changes the selection, with an entry in the browser's history. The page follows, as it does after Back.
export function go(name, value) {
  if ((selection().get(name) ?? "") !== value) {
    history.pushState(undefined, "", withParameter(name, value));
    dispatchEvent(new HashChangeEvent("hashchange"));
  }
}

// Records what the user has typed, without an entry for each key.
export function note(name, value) {
  history.replaceState(undefined, "", withParameter(name, value));
}

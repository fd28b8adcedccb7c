// Creates elements. Strings become text nodes, never markup, because names of members and messages are not trusted.

const SVG = "http://www.w3.org/2000/svg";

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
    } else if (typeof value === "boolean") {
      element.toggleAttribute(name, value);
    } else if (value !== undefined) {
      element.setAttribute(name, value);
    }
  }
  element.append(...children.flat().filter((child) => child !== undefined && child !== ""));
  return element;
}

export const h = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

export const s = (tag, attributes = {}, ...children) => fill(document.createElementNS(SVG, tag), attributes, children);

export const byId = (id) => document.getElementById(id);

// Sets a text only if it has changed, so that screen readers announce only changes.
export function setText(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

// Replaces the children only if they have changed, because that clears the focus and the user's text selection.
export function setChildren(element, children) {
  if (children.length !== element.children.length || children.some((child, i) => !child.isEqualNode(element.children[i]))) {
    element.replaceChildren(...children);
  }
}

// Marks a tab of a list as selected. If it is undefined, none is selected.
export function selectTab(list, tab) {
  for (const each of list.children) {
    each.setAttribute("aria-selected", each === tab);
    each.tabIndex = each === (tab ?? list.firstElementChild) ? 0 : -1;
  }
}

// Calls open with the tab of a list that the user has chosen, by a click or an arrow key.
export function tabs(list, open) {
  const all = [...list.children];
  list.onclick = (click) => all.includes(click.target) && open(click.target);
  list.onkeydown = (key) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key.key];
    if (step) {
      const other = all.at((all.indexOf(key.target) + step) % all.length);
      open(other);
      other.focus();
    }
  };
}

// Lists what can't be read on the console's page: members that overlap or have the same name in the drawing, names that do not fit into their
// circles or the card, dialogs that are too wide, and texts with a contrast of less than 4.5 to 1 (WCAG 2.2, AA).

const pixel = document.createElement("canvas").getContext("2d", { willReadFrequently: true });

const painted = {};
const rgba = (colour) => (painted[colour] ??= paint(colour));

function paint(colour) {
  pixel.clearRect(0, 0, 1, 1);
  pixel.fillStyle = colour;
  pixel.fillRect(0, 0, 1, 1);
  return [...pixel.getImageData(0, 0, 1, 1).data].map((value) => value / 255);
}

const over = (top, under) => [0, 1, 2].map((i) => top[i] * top[3] + under[i] * (1 - top[3])).concat(1);

function luminance(colour) {
  const [red, green, blue] = colour.map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

const background = (element) => (element ? over(rgba(getComputedStyle(element).backgroundColor), background(element.parentElement)) : [1, 1, 1, 1]);

function contrast(element) {
  const style = getComputedStyle(element);
  const body = element.matches(".name") && element.parentElement.querySelector(".body");
  const under = body ? over(rgba(getComputedStyle(body).fill), background(element)) : background(element);
  const text = rgba(element.matches("text") ? style.fill : style.color);
  const [dark, bright] = [luminance(over(text, under)), luminance(under)].sort((a, b) => a - b);
  return (bright + 0.05) / (dark + 0.05);
}

const circles = [...document.querySelectorAll("#figure .body")].map((circle) => circle.getBoundingClientRect());
const apart = (a, b) => Math.hypot(a.x + a.width / 2 - b.x - b.width / 2, a.y + a.height / 2 - b.y - b.height / 2) - (a.width + b.width) / 2;
const names = [...document.querySelectorAll("#figure .name, #figure .outside")];
const labels = [...document.querySelectorAll("#figure text")];
const card = document.querySelector("#members").getBoundingClientRect();
const texts = [...document.querySelectorAll("body *:not(title, script, noscript, :disabled)")].filter((element) => element.checkVisibility() && [...element.childNodes].some((child) => child.nodeType === Node.TEXT_NODE && child.data.trim()));

return [
  ...[...document.querySelectorAll("dialog[open]")].filter((dialog) => dialog.scrollWidth > dialog.clientWidth || dialog.getBoundingClientRect().right > innerWidth).map(() => "the dialog is too wide"),
  ...circles.flatMap((a, i) => circles.slice(i + 1).filter((b) => apart(a, b) < 2).map(() => `member ${i} overlaps another`)),
  ...names.filter((name) => names.some((other) => other !== name && other.textContent === name.textContent)).map((name) => `${name.textContent} twice`),
  ...names.filter((name) => name.matches(".name") && name.getBoundingClientRect().width > name.parentElement.querySelector(".body").getBoundingClientRect().width).map((name) => `${name.textContent} does not fit`),
  ...labels.filter((label) => label.getBoundingClientRect().left < card.left || label.getBoundingClientRect().right > card.right).map((label) => `${label.textContent} is cut off`),
  ...texts.filter((element) => contrast(element) < 4.5).map((element) => `${element.textContent} has a contrast of ${contrast(element).toFixed(1)}`),
];

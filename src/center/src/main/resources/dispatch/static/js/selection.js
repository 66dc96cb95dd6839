/*
 * The selected heroes. A hero stays selected while its row is on another page, as when its health changes in a sorted table.
 * The selection ends when its termination is sent, or when the user clears it.
 */
import { handedOver } from "./handover.js";

const CHECKBOXES = "#heroes input[form=terminations]";

/** A path becomes part of a shell command, so only a hero's path is taken from the address. */
const HERO_PATH = /^\/heroes\/(\?name=)?[\w%.~-]+$/;

/** The path of each selected hero, by its name. */
const selected = new Map([...new URLSearchParams(handedOver.get("selected") ?? "")].filter(([, path]) => HERO_PATH.test(path)));

export function selectedPaths() {
  return [...selected.values()];
}

function write(id, text) {
  const element = document.getElementById(id);
  if (element && element.textContent !== text) element.textContent = text;
}

function show() {
  for (const checkbox of document.querySelectorAll(CHECKBOXES)) {
    checkbox.checked = selected.has(checkbox.value);
  }
  write("selected-count", selected.size === 1 ? "1 superhero" : `${selected.size} superheroes`);
  write("selected-names", [...selected.keys()].map((name) => `\u2068${name}\u2069`).join(", "));
  const button = document.getElementById("terminate-selected");
  if (!button) return;
  button.disabled = selected.size === 0;
  button.dataset.count = selected.size;
}

function clear() {
  selected.clear();
  show();
}

document.addEventListener("change", ({ target }) => {
  if (!target.matches(CHECKBOXES)) return;
  if (target.checked) selected.set(target.value, target.closest("tr").id);
  else selected.delete(target.value);
  show();
});

document.addEventListener("click", ({ target }) => target.id === "clear-selection" && clear());

document.addEventListener("formdata", ({ target, formData }) => {
  if (target.id !== "terminations") return;
  formData.delete("name");
  for (const name of selected.keys()) formData.append("name", name);
});

document.addEventListener("turbo:submit-end", ({ target, detail }) => target.id === "terminations" && detail.success && clear());

document.addEventListener("dispatch:handover", ({ detail }) => detail.set("selected", new URLSearchParams(selected)));

for (const type of ["turbo:render", "turbo:load", "dispatch:rendered"]) document.addEventListener(type, show);

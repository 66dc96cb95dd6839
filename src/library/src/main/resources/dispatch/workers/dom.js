// Changes the page in place, so that focus and selected text survive a refresh. Texts are never parsed as HTML

export const $ = (selector, parent = document) => parent.querySelector(selector);

export const $$ = (selector, parent = document) => [...parent.querySelectorAll(selector)];

export function write(element, text, tone) {
  if (element.textContent !== text) element.textContent = text;
  for (const each of ["success", "warning", "failure"]) element.classList.toggle(each, each === tone);
}

/** Unlike a disabled button, this one keeps the focus. Its listener must check {@link isEnabled}. */
export function enable(button, enabled) {
  button.setAttribute("aria-disabled", !enabled);
}

export const isEnabled = (button) => button.getAttribute("aria-disabled") !== "true";

/** The element with the focus, and then the elements around it that can take the focus. */
let focusPath = [];
addEventListener("focusin", (event) => (focusPath = event.composedPath().filter((each) => each === event.target || each.matches?.("[tabindex]"))));
addEventListener("pointerdown", () => (focusPath = []));

/** If the element with the focus is gone or hidden, moves the focus to its section, or else to the heading. */
export function keepFocus() {
  const isShown = (element) => element.getClientRects().length > 0;
  if (focusPath.length && !isShown(focusPath[0])) (focusPath.find(isShown) ?? $("h1")).focus({ preventScroll: true });
}

/** Scrolls up to the top of a list after a click on its pager. With a keyboard, the focused button must stay in view. */
export function showTop(list, { detail }) {
  if (detail && list.getBoundingClientRect().top < 0) list.scrollIntoView();
}

const copyOfTemplate = (parent) => parent.nextElementSibling.content.firstElementChild.cloneNode(true);

/** Shows one child for each item, and reuses the children by the items' names. By default, a new one copies the template after the parent. */
export function reconcile(parent, items, update, create = copyOfTemplate) {
  const known = new Map([...parent.children].map((child) => [child.dataset.name, child]));
  const children = items.map((item) => {
    const child = known.get(item.name) ?? create(parent);
    known.delete(item.name);
    child.dataset.name = item.name;
    update(child, item);
    return child;
  });
  for (const gone of known.values()) gone.remove();
  // A child that moves loses its focus, so the others move around it
  const focused = children.find((child) => child.contains(document.activeElement));
  let place = parent.firstElementChild;
  for (const child of children) {
    if (child === place || child === focused) place = child.nextElementSibling;
    else parent.insertBefore(child, place);
  }
}

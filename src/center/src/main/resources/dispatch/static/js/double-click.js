/*
 * The second click of a double click sends no form. By then, the first one may have closed its dialog or replaced its button,
 * so the second one would repeat the action, undo it, or apply it to another hero.
 */
document.addEventListener(
  "click",
  (event) => {
    if (event.detail > 1 && event.target.closest("button")?.type === "submit") event.preventDefault();
  },
  true,
);

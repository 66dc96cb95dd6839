/*
 * The second click of a double click sends no form. By then, the first one may have closed its dialog or replaced its button,
 * so the second one would repeat the action, undo it, or apply it to another hero. A user who goes on clicking a button
 * with data-repeats wants more of the same.
 */
document.addEventListener(
  "click",
  (event) => {
    const button = event.target.closest("button");
    const isDeliberate = event.detail < 2 || (event.detail > 2 && button?.matches("[data-repeats]"));
    if (button?.type === "submit" && !isDeliberate) event.preventDefault();
  },
  true,
);

/* Keeps the keyboard focus in the table of superheroes when a push moves or removes the focused control. */

/**
 * Returns a function that finds the successor of a control. That is always a link, because Enter on the button of another row
 * would terminate a hero that the user has not chosen.
 */
function successorOf(control) {
  const place = control.closest("tbody tr")?.sectionRowIndex;
  const selector = place === undefined ? "#heroes .pages a" : "#heroes tbody th a";
  return () => {
    const links = [...document.querySelectorAll(selector)];
    return links[place] ?? links.at(control.matches("[rel=first], [rel=prev]") ? 0 : -1) ?? document.getElementById("main");
  };
}

document.addEventListener("turbo:before-stream-render", (event) => {
  const { render } = event.detail;
  event.detail.render = async (stream) => {
    const control = document.activeElement;
    const successor = control.closest("#heroes") && successorOf(control);
    await render(stream);
    if (successor && document.activeElement === document.body) {
      (control.isConnected ? control : successor()).focus({ preventScroll: true });
    }
  };
});

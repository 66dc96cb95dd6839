// Shows and edits the state of a worker. It works on text, so numbers keep all their digits. Only the user changes the draft
import { report } from "./actions.js";
import { pathOf, post } from "./api.js";
import { $, enable, isEnabled, write } from "./dom.js";
import { indented } from "./texts.js";

/** `show` shows a worker's state, and returns whether a draft is open. `discard` drops the draft. */
export function stateEditor(kindName, name, refresh) {
  let worker;
  /** The text and revision with which the draft began, and whether a save has met a conflict; null without a draft. */
  let origin = null;

  const hasChanged = () => Boolean(origin && worker) && worker.revision !== origin.revision;
  const overwrites = () => hasChanged() && origin.conflict;

  function show(latest) {
    worker = latest;
    const lives = worker && !worker.ended;
    const loss = worker?.ended?.stateLoss;
    write($("#state-title"), loss ? "Earlier state" : !lives ? "Last state" : origin ? "Current state" : "State");
    if (worker || !origin) write($("#state"), worker ? indented(worker.stateText) : "");
    write($("#unreadable"), worker?.unreadable ? `The application cannot read this state: ${worker.unreadable}` : (loss ?? ""), "failure");
    $("#edit").hidden = !lives || Boolean(origin);
    $("#editor").hidden = !origin;
    const advice = worker?.paused ? "" : " Pause the worker to keep its turns from changing it.";
    write($("#changed"), lives && hasChanged() ? `The current state has changed since you began to edit.${advice}` : "");
    write($("#save"), overwrites() ? "Overwrite the current state" : "Save");
    return Boolean(origin);
  }

  function showRefusal(message, isInvalid) {
    write($("#refusal"), message, "failure");
    $("#draft").ariaInvalid = isInvalid;
  }

  function discard() {
    origin = null;
    $("#draft").value = "";
  }

  function close() {
    discard();
    show(worker);
    $("#edit").focus();
  }

  $("#edit").onclick = () => {
    origin = { text: indented(worker.stateText), revision: worker.revision };
    $("#draft").value = origin.text;
    $("#draft").rows = Math.min(20, origin.text.split("\n").length + 1);
    showRefusal("", false);
    show(worker);
    $("#draft").focus();
  };
  $("#discard").onclick = close;
  $("#editor").onsubmit = async (event) => {
    event.preventDefault();
    if (!isEnabled($("#save"))) return;
    const [draft, state] = [origin, $("#draft").value];
    enable($("#save"), false);
    $("#draft").readOnly = true;
    showRefusal("", false);
    report(""); // "Saved" must not stand beside the refusal of the next draft
    try {
      await post(`${pathOf(kindName)}/edit`, { name, revision: (overwrites() ? worker : draft).revision, state });
      report("Saved the state.", "success");
      close();
    } catch (problem) {
      draft.conflict ||= problem.status === 409;
      const isUnknown = problem.status === 0 || problem.status >= 500;
      showRefusal(`${isUnknown ? "The state may not be saved" : "Not saved"}. ${problem.message}`, problem.status === 400);
    }
    enable($("#save"), true);
    $("#draft").readOnly = false;
    refresh();
  };
  addEventListener("beforeunload", (event) => origin && $("#draft").value !== origin.text && event.preventDefault());
  return { show, discard };
}

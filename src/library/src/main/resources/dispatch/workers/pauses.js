// The pause of a whole kind: a notice on each page, and a button on the page of the kind
import { perform } from "./actions.js";
import { post } from "./api.js";
import { $, reconcile, write } from "./dom.js";
import { time } from "./texts.js";

const ACTIONS = {
  pause: {
    verb: "Pause",
    done: "Paused",
    consequence: "No turn or message of this kind begins, not even for a new worker. Running ones end first. Sent messages wait, but the application’s calls that wait for a result are refused.",
  },
  resume: { verb: "Resume", done: "Resumed", consequence: "Missed turns and waiting messages begin at once. Workers that you paused individually stay paused." },
};

function bind(button, action, kindName, refresh) {
  const { verb, done, consequence } = ACTIONS[action];
  const description = `the whole kind ${kindName}`;
  const send = () => post(`kinds/${encodeURIComponent(kindName)}/${action}`, {}).then(() => [`${done} ${description}.`, ""]);
  write(button, `${verb} the kind ${kindName}`);
  button.onclick = () => perform({ verb, description, consequence, subjects: "kinds", send }).then(refresh);
}

export function showPauses(pauses, refresh) {
  reconcile($("#pauses"), pauses.map((pause) => ({ ...pause, name: pause.kind })), (notice, { name, user, since }) => {
    write($("strong", notice), `The kind ${name} is paused.`);
    write($("bdi", notice), user ?? "Somebody");
    write($(".since", notice), time(since));
    bind($("button", notice), "resume", name, refresh);
  });
}

export function showPauseButton(kind, refresh) {
  $("#pause-kind").hidden = kind.isPaused;
  bind($("#pause-kind"), "pause", kind.name, refresh);
}

// The page of a kind: its charts, its failures and failed calls by cause, its dead letters, and its list
import { act } from "./actions.js";
import { get, kindUrl, workerUrl } from "./api.js";
import { showCharts } from "./charts.js";
import { $, reconcile, write } from "./dom.js";
import { workerList } from "./list.js";
import { messageList } from "./messages.js";
import { showPauseButton } from "./pauses.js";
import { ago, count, nounOf, number } from "./texts.js";

/** A search that is being typed needs no new charts. */
const KEEP_MILLIS = 1_000;

export function kindPage(kindName, refresh) {
  const loadList = workerList(kindName, refresh);
  const loadDeadLetters = messageList("dead-letters", kindName, undefined, refresh);

  function showCause(item, total, { message, worker, since, lastAt }) {
    write($("strong", item), number(total), "failure");
    write($(".group span", item), message);
    write($("small span", item), `First ${ago(since)}, last ${ago(lastAt)}. Example:`);
    $("small a", item).href = workerUrl(kindName, worker);
    write($("small a", item), worker);
  }

  function showFailedCalls(causes) {
    $("#failed-calls").hidden = !causes.length;
    reconcile($("#failed-calls ul"), causes.map((each) => ({ ...each, name: each.cause })), (item, group) => showCause(item, group.calls, group));
  }

  function showCauses(kind, causes) {
    const listed = new URLSearchParams(location.search).get("cause");
    const grouped = causes.reduce((total, { workers }) => total + workers, 0);
    $("#causes").hidden = !causes.length;
    write($("#causes .note"), `${count(grouped, nounOf(kind))} of ${number(kind.workers)}`);
    reconcile($("#causes ul"), causes.map((each) => ({ ...each, name: each.cause })), (item, group) => {
      const { cause, workers } = group;
      $(".group", item).href = kindUrl(kindName, { status: "failing", cause });
      $(".group", item).ariaCurrent = cause === listed ? "true" : null;
      showCause(item, workers, group);
      write($("button", item), `Retry ${number(workers)}`);
      $("button", item).onclick = () => act(kind, "retry", { description: "the workers with this cause", bodies: [{ cause }] }).then(refresh);
    });
  }

  return async (kind) => {
    const [{ minutes, causes, failedCalls }, showDeadLetters, showList] = await Promise.all([
      get(`kinds/${encodeURIComponent(kindName)}`, KEEP_MILLIS),
      loadDeadLetters(kind, !kind.deadLetters),
      loadList(kind),
    ]);
    return () => {
      showPauseButton(kind, refresh);
      showCharts(minutes, kind);
      showCauses(kind, causes);
      showFailedCalls(failedCalls);
      showDeadLetters();
      showList();
    };
  };
}

// The instances of the application, with buttons to drain and resume them
import { get, post } from "./api.js";
import { $, reconcile, write } from "./dom.js";

export async function showCenters(refresh) {
  const { centers, warning } = await get("centers");
  write($("#alone"), warning ?? "", "warning");
  $("#instances").hidden = false;
  const create = () => $("#instance").content.firstElementChild.cloneNode(true);
  reconcile($("#instances ul"), centers.map((center) => ({ ...center, name: center.id })), create, (item, center) => {
    const [verb, doing] = center.state === "ACTIVE" ? ["Drain", "Draining"] : ["Resume", "Resuming"];
    const button = $("button", item);
    write($("strong", item), center.city);
    write($("span", item), center.state.toLowerCase() + (center.self ? ", this instance" : ""));
    write(button, verb);
    button.ariaLabel = `${verb} ${center.city}`;
    button.hidden = center.state === "LEAVING" || (centers.length === 1 && verb === "Drain");
    button.onclick = () => post(`centers/${center.id}/${verb.toLowerCase()}`, {}).then(
      () => write($("#outcome"), `${doing} ${center.city}.`, "success"),
      (problem) => write($("#outcome"), problem.message, "failure"),
    ).finally(refresh);
  });
}

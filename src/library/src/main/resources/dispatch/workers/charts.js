// The last hour of a kind. An invisible slider on each chart reads its minutes to the keyboard and to screen readers
import { $, reconcile, write } from "./dom.js";
import { clock, duration, number } from "./texts.js";

export const sum = (values) => values.reduce((total, value) => total + value, 0);
const delay = (millis) => (millis ? duration(millis) : "0 ms");
const CHARTS = [
  { name: "turns", title: "Turns", format: number, headline: sum, period: "in the last hour", unit: "/min" },
  { name: "failures", title: "Failures", format: number, headline: sum, period: "in the last hour", unit: "/min" },
  { name: "latenessMillis", title: "Lateness", format: delay, headline: (values) => Math.max(...values), period: "at most" },
  { name: "backlog", title: "Backlog", format: number, headline: (values) => values.at(-1), period: "overdue now" },
];
export const MIN_MINUTES = 5;

let minutes, kind;
/** The index of the minute that all charts point at, or null. */
let cursor = null;

export function showCharts(latest, ofKind) {
  minutes = sinceFirstActivity(latest);
  if (cursor >= minutes.length) cursor = null;
  kind = ofKind;
  $("#charts").hidden = false;
  reconcile($("#charts div"), CHARTS, draw);
}

/** Lets the time axis grow with the data. One empty minute stays, to show where the activity began. */
function sinceFirstActivity(all) {
  const first = all.findIndex((minute) => CHARTS.some(({ name }) => minute[name]));
  const active = first < 0 ? 0 : all.length - first;
  return all.slice(-Math.max(MIN_MINUTES, active + 1));
}

function pointAt(index) {
  cursor = index;
  showCharts(minutes, kind);
}

/** The path of a bar for each value. The smallest value above zero stays visible. */
export const barsOf = (values, peak) =>
  values.map((value, index) => (value ? `M${index + 0.1} 100h.8v${-Math.max(4, (100 * value) / peak)}h-.8z` : ""));

/** The last bar is paler, because its minute is not over. */
export function drawBars(svg, values) {
  const bars = barsOf(values, Math.max(...values));
  svg.setAttribute("viewBox", `0 0 ${values.length} 100`);
  $(".filling", svg).setAttribute("d", bars.pop());
  $("path", svg).setAttribute("d", bars.join(""));
}

function draw(figure, { name, title, format, headline, period, unit = "" }) {
  const values = minutes.map((minute) => minute[name]);
  const isHeldBack = name === "backlog" && kind.isPaused;
  const last = values.length - 1;
  const peak = Math.max(...values);
  drawBars($("svg", figure), values);
  $("rect", figure).setAttribute("x", cursor ?? -2);

  const index = cursor ?? last;
  const when = index === last ? "in this minute so far" : `at ${clock(minutes[index].at)}`;
  write($("h2", figure), name === "turns" && kind.receives ? "Turns and messages" : title);
  write($("strong", figure), format(cursor === null ? headline(values) : values[index]));
  write($(".note", figure), cursor !== null ? when : isHeldBack ? "waiting now" : period);
  write($(".scale", figure), peak ? format(peak) + unit : "");
  write($(".axis", figure).children[0], clock(minutes[0].at));
  write($(".axis", figure).children[1], clock(minutes[Math.floor(values.length / 2)].at));

  const slider = $("input", figure);
  slider.max = last;
  slider.value = index;
  slider.ariaLabel = `${title} by minute`;
  slider.ariaValueText = `${format(values[index])} ${when}`;
  slider.oninput = slider.onfocus = () => pointAt(slider.valueAsNumber);
  const plot = $(".plot", figure);
  plot.onpointerdown = plot.onpointermove = ({ clientX }) => {
    const { left, width } = plot.getBoundingClientRect();
    pointAt(Math.max(0, Math.min(last, Math.floor((values.length * (clientX - left)) / width))));
  };
  slider.onblur = plot.onpointerleave = () => pointAt(null);
}

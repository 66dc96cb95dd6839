// The live rate and the small chart of each kind on the first page
import { MIN_MINUTES, barsOf, drawBars, sum } from "./charts.js";
import { $, write } from "./dom.js";
import { count } from "./texts.js";

const MINUTE_MILLIS = 60_000;
/** A rate covers at least this time, so that it does not jump with each refresh. */
const RATE_MILLIS = 10_000;

/** The answers of the last minute for each row, the oldest first. */
const answers = new WeakMap();

const minuteOf = (millis) => Math.floor(millis / MINUTE_MILLIS);
const timeOf = ({ until }) => Date.parse(until);
const perSecond = (rate) => `${rate.toLocaleString("en", rate < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 })}/s`;

/** The turns and the failures per second since an earlier answer. If none is old enough, they count from the start of a minute. */
export function rates(recent, earlier) {
  const now = timeOf(recent);
  const before = earlier.findLast((each) => now - timeOf(each) >= RATE_MILLIS);
  const since = before ? timeOf(before) : minuteOf(now - RATE_MILLIS) * MINUTE_MILLIS;
  return ["turns", "failures"].map((name) => {
    const added = sum(recent[name].slice(minuteOf(since) - minuteOf(now) - 1)) - (before?.[name].at(-1) ?? 0);
    return (1_000 * Math.max(0, added)) / (now - since); // a crash of several instances can lose counts
  });
}

/** The length of the time axis, which all kinds share. It grows with the data. */
export function minutesToShow(kinds) {
  const ages = ({ turns, failures }) => turns.map((value, index) => (value || failures[index] ? turns.length - index : 0));
  return Math.max(MIN_MINUTES, ...kinds.flatMap(({ recent }) => (recent ? ages(recent) : [])));
}

export function showActivity(row, recent, minutes) {
  const earlier = (answers.get(row) ?? []).filter((each) => timeOf(recent) - timeOf(each) < MINUTE_MILLIS);
  answers.set(row, [...earlier, recent]);
  const [turnRate, failureRate] = rates(recent, earlier);
  write($(".rate strong", row), perSecond(turnRate));
  write($(".rate small", row), `${perSecond(failureRate)} failed`, failureRate && "failure");

  const turns = recent.turns.slice(-minutes);
  const failures = recent.failures.slice(-minutes);
  // The present minute continues at the live rate. Otherwise, each new minute would look like an outage
  const secondsLeft = (MINUTE_MILLIS - (timeOf(recent) % MINUTE_MILLIS)) / 1_000;
  const continued = (counts, rate) => [...counts.slice(0, -1), counts.at(-1) + rate * secondsLeft];
  const failed = continued(failures, failureRate);
  const attempts = continued(turns, turnRate).map((value, index) => value + failed[index]);
  drawBars($("svg", row), attempts);
  $(".failed", row).setAttribute("d", barsOf(failed, Math.max(...attempts)).join(""));
  write($("title", row), `${count(sum(turns), "turn")} and ${count(sum(failures), "failure")} in the last ${minutes} minutes`);
}

// Charts of the last ten minutes. The member keeps nothing for them, so they have a gap wherever the page took no sample.
import {fill, h, say} from "./dom.js";
import {flows, joined, perSecond, quantile, sampleMillisMax, size, time} from "./figures.js";
import {absence} from "./members.js";

/** @import {Seen} from "./members.js" */

/**
 * The cluster between two answers; `at` is in seconds, and the maps are by member ID. A figure without a sample is null.
 * `omitted` names the members that the sums leave out, because only the others gave a sample.
 * @typedef {{at: number, writes: number | null, reads: number | null, half: number | null, most: number | null,
 *   forces: Map<string, number | null>, memory: Map<string, number>, omitted: string[]}} Sample
 */
/** @typedef {[name: string, find: (sample: Sample) => number | null | undefined, member?: Seen]} Line */
/** @typedef {{title: string, isSum?: boolean, format: (value: number) => string, lines: (members: Seen[]) => Line[]}} Chart */
/** @typedef {Chart & {figure: HTMLElement, names: string, values: HTMLElement[], box?: HTMLElement, plot?: uPlot}} Drawn */

const keptSeconds = 600;
/** @type {Sample[]} */
let samples = [];
const clock = new Intl.DateTimeFormat("en", {hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23"});
const powers = Array.from({length: 40}, (ignored, power) => 2 ** power);
const dashes = [[], [6, 4], [2, 3], [10, 3, 2, 3], [1, 5]];

/**
 * Remembers what changed between the last two answers of each member.
 * @param {Seen[]} members
 */
export function record(members) {
  const at = Date.now() / 1000, last = samples.at(-1);
  if (last && at - last.at > sampleMillisMax / 1000) {
    samples.push(sampleOf([], (last.at + at) / 2));
  }
  samples.push(sampleOf(members, at));
  samples = samples.filter(sample => sample.at > at - keptSeconds && sample.at <= at); // The browser's clock may have gone back.
}

/**
 * @param {Seen[]} members
 * @param {number} at
 * @returns {Sample}
 */
function sampleOf(members, at) {
  const rows = members.flatMap(({id, answers, history: [now, before]}) => answers && before ? [{id, ...flows(before, now)}] : []);
  const sum = (/** @type {"writeRate" | "readRate"} */ name) => rows.length === 0 ? null : rows.reduce((all, row) => all + (row[name] ?? 0), 0);
  const requests = joined(rows.map(row => row.written));
  return {
    at, writes: sum("writeRate"), reads: sum("readRate"), half: quantile(requests, 0.5), most: quantile(requests, 0.99),
    forces: new Map(rows.map(row => [row.id, quantile(row.forces, 0.99)])),
    memory: new Map(rows.map(row => [row.id, row.now.heapBytes])),
    omitted: rows.length === 0 ? [] : members.filter(one => !rows.some(row => row.id === one.id)).map(one => one.name),
  };
}

/** @type {Chart[]} */
const charts = [
  {title: "Throughput", isSum: true, format: perSecond, lines: () => [["writes", one => one.writes], ["reads", one => one.reads]]},
  {title: "Write latency", isSum: true, format: time, lines: () => [["p50", one => one.half], ["p99", one => one.most]]},
  {title: "WAL fsync latency, p99", format: time, lines: members => members.map(member => [member.name, one => one.forces.get(member.id), member])},
  {title: "Heap usage", format: size, lines: members => members.map(member => [member.name, one => one.memory.get(member.id), member])},
];

/**
 * The places of the values between two gaps. No line passes through them, so each gets a dot.
 * @param {uPlot} plot
 * @param {number} series
 */
function lonePoints({data}, series) {
  const has = (/** @type {number} */ at) => typeof data[series][at] === "number";
  const lone = Array.from(data[0].keys()).filter(at => has(at) && !has(at - 1) && !has(at + 1));
  return lone.length > 0 ? lone : null;
}

/**
 * Shades each stretch in which the lines leave out a member.
 * @param {uPlot} plot
 * @param {string} ink
 */
function shadePartial(plot, ink) {
  const {ctx, bbox} = plot, bands = new Path2D();
  const x = (/** @type {number} */ at) => plot.valToPos(samples[Math.max(0, Math.min(at, samples.length - 1))].at, "x", true);
  samples.forEach((sample, at) => sample.omitted.length > 0 && bands.rect(x(at - 1), bbox.top, x(at + 1) - x(at - 1), bbox.height));
  ctx.save();
  ctx.globalAlpha = 0.18;
  ctx.fillStyle = ink;
  ctx.fill(bands);
  ctx.restore();
}

/**
 * A piece of a line, for the legend.
 * @param {number[]} dash
 * @param {number} place
 */
function sketch(dash, place) {
  const canvas = h("canvas", {width: 44, height: 4, "aria-hidden": "true"});
  canvas.style.width = "22px";
  canvas.style.height = "2px";
  const context = canvas.getContext("2d");
  if (!context) {
    return canvas;
  }
  context.scale(2, 2);
  context.strokeStyle = colour(place);
  context.lineWidth = 2;
  context.setLineDash(dash);
  context.beginPath();
  context.moveTo(0, 1);
  context.lineTo(22, 1);
  context.stroke();
  return canvas;
}

const style = (/** @type {string} */ name) => {
  const probe = h("i", {class: name, hidden: true});
  document.body.append(probe);
  const found = getComputedStyle(probe).color;
  probe.remove();
  return found;
};
const colour = (/** @type {number} */ place) => style(place === 0 ? "ink-accent" : "ink-quiet");

/** All charts; `update` draws what is new, `stop` lets go. */
export function chartGrid() {
  /** @type {Drawn[]} */
  const drawn = charts.map(chart => ({...chart, figure: h("figure", {class: "panel chart"}), names: "", values: []}));
  /** @type {Seen[]} */
  let members = [];
  const omitted = h("p", {class: "quiet omitted"});
  const sizes = new ResizeObserver(entries => entries.forEach(entry => {
    drawn.find(one => one.box === entry.target)?.plot?.setSize({width: entry.contentRect.width, height: 170});
  }));
  const scheme = matchMedia("(prefers-color-scheme: dark)");
  const forget = () => {
    for (const one of drawn) {
      one.names = "";
    }
    update(members);
  };
  scheme.addEventListener("change", forget);

  /**
   * @param {Drawn} one
   * @param {Line[]} lines
   * @param {typeof uPlot} Plot
   */
  function begin(one, lines, Plot) {
    one.plot?.destroy();
    one.values = lines.map(() => h("strong"));
    one.box = h("div", {"aria-hidden": "true"});
    fill(one.figure, h("figcaption", null, h("h3", null, one.title),
      h("p", null, lines.map(([name], place) => h("span", null, sketch(dashes[place % 5], place), ` ${name} `, one.values[place])))), one.box);
    const quiet = style("ink-quiet"), grid = style("ink-line"), shade = style("problem");
    const axis = {stroke: quiet, grid: {stroke: grid, width: 1}, ticks: {show: false}, font: "12px system-ui"};
    one.plot = new Plot({
      width: one.box.clientWidth || 300, height: 170, legend: {show: false}, cursor: {show: false},
      hooks: {drawClear: one.isSum ? [plot => shadePartial(plot, shade)] : []},
      scales: {y: {range: (plot, low, high) => [0, high > 0 ? high * 1.15 : 1]}},
      axes: [{...axis, space: 80, values: (plot, ticks) => ticks.map(tick => clock.format(tick * 1000))},
        {...axis, size: 64, ...(one.format === size ? {incrs: powers} : {}), values: (plot, ticks) => ticks.map(tick => tick === 0 ? "0" : one.format(tick))}],
      series: [{}, ...lines.map((line, place) => ({stroke: colour(place), width: 2, dash: dashes[place % 5],
        points: {show: false, filter: lonePoints, size: 4, width: 0, fill: colour(place)}}))],
    }, [[], ...lines.map(() => [])], one.box);
    sizes.observe(one.box);
  }

  /** @param {Seen[]} current all members, including those that are down */
  function update(current) {
    members = current;
    const last = samples.at(-1);
    if (!window.uPlot || !last) {
      return;
    }
    const silent = [...new Set(samples.flatMap(sample => sample.omitted))];
    say(omitted, silent.length > 0 ? `Where they are shaded, throughput and write latency are partial: they leave out ${silent.join(", ")}.` : "");
    for (const one of drawn) {
      const lines = one.lines(members);
      const names = lines.map(line => line[0]).join("\n");
      if (one.names !== names) {
        one.names = names;
        begin(one, lines, window.uPlot);
      }
      lines.forEach(([, find, member], place) => {
        const value = find(last) ?? null, remark = one.isSum && last.omitted.length > 0 ? " (partial)" : "";
        one.values[place].classList.toggle("problem", member?.answers === false);
        say(one.values[place], member && !member.answers ? absence(member) : value === null ? "–" : one.format(value) + remark);
      });
      one.plot?.setData([samples.map(sample => sample.at), ...lines.map(([, find]) => samples.map(sample => find(sample) ?? null))]);
    }
  }

  return {
    element: h("div", null, omitted, h("div", {class: "charts"}, drawn.map(one => one.figure))),
    update,
    stop() {
      sizes.disconnect();
      scheme.removeEventListener("change", forget);
      drawn.forEach(one => one.plot?.destroy());
    },
  };
}

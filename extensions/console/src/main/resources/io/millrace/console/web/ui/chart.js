import { time } from "../lib/format.js";
import { html, render } from "../vendor/lit-html.js";
import uPlot from "../vendor/uPlot.esm.js";

const HEIGHT = 150;
const MIN_SPAN_SECONDS = 60;

/**
 * @typedef {object} ChartData
 * @property {number[]} times in seconds since the epoch
 * @property {number} [start] the first time to show
 * @property {Record<string, (number | null)[]>} lines by label; one or two
 * @property {(value: number) => string} format
 * @property {number[]} [steps] the allowed distances between grid lines
 */

/** A line chart over time. Its legend shows the values under the pointer, or else the latest. */
class TimeChart extends HTMLElement {
  /** @type {ChartData} */
  #data = { times: [], lines: {}, format: String };
  /** @type {uPlot | undefined} */
  #plot;
  #legend = document.createElement("dl");
  #resizes = new ResizeObserver(() => this.#plot?.setSize({ width: this.clientWidth, height: HEIGHT }));

  /** @param {ChartData} data */
  set data(data) {
    this.#data = data;
    this.#plot?.setData([data.times, ...Object.values(data.lines)]);
    this.#drawLegend();
  }

  connectedCallback() {
    this.append(this.#legend);
    this.#create();
    this.#resizes.observe(this);
    addEventListener("themechange", this.#create);
  }

  disconnectedCallback() {
    removeEventListener("themechange", this.#create);
    this.#resizes.disconnect();
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  #create = () => {
    const { times, lines, format, steps } = this.#data;
    const style = getComputedStyle(this);
    const axis = {
      stroke: style.getPropertyValue("--muted"),
      font: `11px ${style.fontFamily}`,
      ticks: { show: false },
    };
    const colors = ["--series-1", "--series-2"].map((name) => style.getPropertyValue(name));
    /** @type {uPlot.Options} */
    const options = {
      width: this.clientWidth,
      height: HEIGHT,
      padding: [10, 16, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: () => [Math.min(this.#data.start ?? Infinity, this.#end() - MIN_SPAN_SECONDS), this.#end()] },
        y: { range: (_, __, max) => [0, Math.max(max * 1.15, 4)] },
      },
      axes: [
        {
          ...axis,
          size: 24,
          incrs: [60, 120, 300, 600, 900, 1800],
          grid: { show: false },
          values: (_, ticks) => ticks.map((tick) => time(tick * 1000).slice(11, 16)),
        },
        {
          ...axis,
          size: 62,
          incrs: steps,
          grid: { stroke: style.getPropertyValue("--border"), width: 1 },
          values: (_, ticks) => ticks.map((tick) => (tick ? format(tick) : "0")),
        },
      ],
      series: [
        {},
        ...Object.keys(lines).map((_, i) => ({
          stroke: colors[i],
          fill: `${colors[i]}18`,
          width: 2,
          points: { show: false, filter: isolatedPoints, fill: colors[i] },
        })),
      ],
      hooks: { setCursor: [() => this.#drawLegend()] },
    };
    this.#plot?.destroy();
    this.#plot = new uPlot(options, [times, ...Object.values(lines)], this);
  };

  #end() {
    return this.#data.times.at(-1) ?? Date.now() / 1000;
  }

  #drawLegend() {
    const entries = Object.entries(this.#data.lines).map(([label, values]) => {
      const value = values.at(this.#plot?.cursor.idx ?? -1);
      return html`<div><dt>${label}</dt><dd>${value == null ? "–" : this.#data.format(value)}</dd></div>`;
    });
    render(entries, this.#legend);
  }
}

/**
 * A value without neighbors makes no line, so it is drawn as a dot.
 * @param {uPlot} plot
 * @param {number} series
 */
function isolatedPoints(plot, series) {
  return [...plot.data[series]].flatMap((value, i, all) =>
    value != null && all[i - 1] == null && all[i + 1] == null ? [i] : [],
  );
}

customElements.define("time-chart", TimeChart);

/**
 * @param {string} title
 * @param {ChartData} data
 */
export function chart(title, data) {
  return html`<section class="card chart"><h2>${title}</h2><time-chart .data=${data}></time-chart></section>`;
}

// Draws the overview's charts from the rows in #traffic's data-points; TrafficHistory names the columns.

const source = document.getElementById("traffic");
const MIN_WINDOW_SECONDS = 60;
const HEIGHT = 152;

const short = new Intl.NumberFormat("en", {maximumSignificantDigits: 3});
const compact = new Intl.NumberFormat("en", {maximumSignificantDigits: 3, notation: "compact"});

function bytes(value) {
  const unit = Math.max(0, Math.min(3, Math.floor(Math.log2(value) / 10)));
  return `${short.format(value / 1024 ** unit)} ${["B", "KiB", "MiB", "GiB"][unit]}`;
}

const millis = value => (value < 1000 ? `${short.format(value)} ms` : `${short.format(value / 1000)} s`);

const CHARTS = [
  {id: "bytes", floor: 1024, steps: Array.from({length: 40}, (_, i) => 2 ** i), format: bytes, suffix: "/s",
    series: [["Produced", 1, "accent"], ["Consumed", 2, "info"]]},
  {id: "records", floor: 10, format: compact.format, suffix: "/s", series: [["Produced", 3, "accent"]]},
  {id: "latency", floor: 1, format: millis, suffix: "",
    series: [["Median", 4, "accent"], ["99th percentile", 5, "info"]]},
];

/** A canvas cannot read CSS variables, so this asks an element. */
function color(name) {
  source.style.outlineColor = `var(--${name})`;
  return getComputedStyle(source).outlineColor;
}

function timeRange(times) {
  const end = times.at(-1) ?? Date.now() / 1000;
  return [Math.min(times[0] ?? end, end - MIN_WINDOW_SECONDS), end];
}

/** Returns the samples between two gaps, which no line shows. */
function isolated(plot, series) {
  const values = plot.data[series];
  return [...values.keys()].filter(i => values[i] != null && values[i - 1] == null && values[i + 1] == null);
}

function create(chart) {
  const element = document.getElementById(chart.id);
  const axis = {stroke: color("muted"), font: `11px ${getComputedStyle(source).fontFamily}`, ticks: {show: false}};
  const clock = seconds => new Date(seconds * 1000).toTimeString().slice(0, 8);
  return new uPlot({
    width: element.clientWidth,
    height: HEIGHT,
    padding: [8, 28, 0, 0],
    cursor: {y: false, drag: {x: false}, sync: {key: "traffic"}},
    legend: {markers: {width: 0, fill: (plot, i) => plot.series[i].stroke?.(plot, i)}},
    scales: {
      x: {range: plot => timeRange(plot.data[0])},
      y: {range: (_, __, max) => [0, Math.max(max * 1.15, chart.floor)]},
    },
    axes: [
      {...axis, size: 26, gap: 10, space: 80, grid: {show: false}, values: (_, ticks) => ticks.map(clock)},
      {...axis, size: 60, incrs: chart.steps, grid: {stroke: color("line"), width: 1}, values: (_, ticks) => ticks.map(chart.format)},
    ],
    series: [{}, ...chart.series.map(([label, , tone]) => ({
      label,
      stroke: color(tone),
      fill: color(tone).replace(")", ", 0.08)"),
      width: 1.75,
      points: {show: false, filter: isolated, size: 4, width: 0, fill: color(tone)},
      // Without the cursor, the legend shows the newest value.
      value: (plot, value, i, index) => {
        const shown = index == null ? plot.data[i]?.at(-1) : value;
        return shown == null ? "–" : chart.format(shown) + chart.suffix;
      },
    }))],
  }, [[], ...chart.series.map(() => [])], element);
}

let plots = [];

function update() {
  const rows = JSON.parse(source.dataset.points);
  CHARTS.forEach((chart, i) => {
    const columns = [0, ...chart.series.map(([, column]) => column)].map(column => rows.map(row => row[column]));
    const element = document.getElementById(chart.id);
    if (columns[1].some(value => value !== null)) delete element.dataset.note;
    else element.dataset.note = rows.length === 0 ? "Measuring…" : "Nothing was written";
    plots[i].setData(columns);
    plots[i].setLegend({idx: plots[i].cursor.idx});
  });
}

function draw() {
  plots.forEach(plot => plot.destroy());
  plots = CHARTS.map(create);
  update();
}

draw();
document.addEventListener("console:refreshed", update);
document.addEventListener("console:theme", draw);
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
new ResizeObserver(() => plots.forEach(plot => plot.setSize({width: plot.root.parentElement.clientWidth, height: HEIGHT})))
  .observe(source);

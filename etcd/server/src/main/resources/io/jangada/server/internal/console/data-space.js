// The part "Space" of the data view: what fills the quota. It has the figures of `jangada du`.
import {call} from "./api.js";
import {button, keyLink, keyText, reader} from "./data-controls.js";
import {fill, h, say, table} from "./dom.js";
import {number, size} from "./figures.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Rights} from "./data-rights.js" */
/** @typedef {Record<string, string | undefined>} Use a SpaceUse of space.proto. The JSON leaves out each zero. */

const heads = ["Size", "Current", "History", "Deleted", "Keys, incl. deleted", "Versions"];

/** @param {string} [bytes] */
const sizeOf = bytes => size(Number(bytes ?? 0));

/** @param {Use} use */
const figures = use => [...[use.bytes, use.current_bytes, use.history_bytes, use.deleted_bytes].map(sizeOf),
  number(Number(use.key_count)), number(Number(use.version_count))];

/**
 * A row that has only a size; none without bytes.
 * @param {string} name
 * @param {string} [bytes]
 */
const sizeRows = (name, bytes) => bytes ? [[name, sizeOf(bytes), ...heads.slice(1).fill("")]] : [];

/** @param {Rights} rights */
export function spacePart({isRoot}) {
  if (!isRoot) {
    return {element: h("p", null, "You need the root role to see quota usage."), load() {}, stop() {}};
  }
  const content = h("div"), scanning = reader();

  /** @param {Bytes} prefix */
  const open = prefix => scanning.run(async signal => {
    const progress = h("p");
    fill(content, progress);
    let response = await call("space", {prefix: btoa(prefix)});
    while (!response.report) {
      signal.throwIfAborted();
      say(progress, `Measured so far: ${sizeOf(response.scanned_bytes)}`);
      response = await call("space", {scan: response.scan}).finally(() => say(progress, ""));
    }
    signal.throwIfAborted();
    show(prefix, response.report);
  });

  /** @param {Use} use */
  function row(use) {
    const name = atob(use.name ?? "");
    return [[use.is_prefix ? keyLink(name, open) : keyText(name), use.is_cut && "…"], ...figures(use)];
  }

  /**
   * @param {Bytes} prefix
   * @param {any} report
   */
  function show(prefix, {revision, total, rest, parts = [], keys = [], ...report}) {
    const quota = report.quota_bytes ? `of a quota of ${sizeOf(report.quota_bytes)}` : "without a quota";
    fill(content, h("p", null, `${sizeOf(report.in_use_bytes)} in use at revision ${revision}, ${quota}.`),
      h("p", null, "The keys", prefix && [" with the prefix ", keyText(prefix)], ` take ${sizeOf(total.bytes)}. `,
        `A compaction at revision ${revision} would free ${sizeOf(report.compactable_bytes)} of this space. `,
        prefix && button("Show all keys", () => open(""), {class: "link"})),
      table("By prefix", ["Prefix or key", ...heads], [...parts.map(row),
        ...rest.bytes ? [["smaller prefixes and keys", ...figures(rest)]] : [],
        ...sizeRows(prefix ? "outside the prefix" : "being compacted", report.other_bytes),
        ...sizeRows("leases and fixed overhead", report.overhead_bytes)]),
      keys.length > 0 && table("Largest keys", ["Key", ...heads], keys.map(row)));
  }

  return {element: h("section", {class: "panel"}, scanning.element, content), load: () => open(""), stop: scanning.stop};
}

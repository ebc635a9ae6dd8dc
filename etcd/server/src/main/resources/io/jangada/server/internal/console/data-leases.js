// The part "Leases" of the data view. A lease may have very many keys, so the page asks for them only on request.
import {Refused, call, callWithin} from "./api.js";
import {alertLine, attempt, button, counted, field, form, input, keyText, leaseName} from "./data-controls.js";
import {fill, h, table} from "./dom.js";
import {number} from "./figures.js";

/** @import {Rights} from "./data-rights.js" */

const leasesAtOnce = 50;
const keysShown = 50;
/** The API sends all leases, or all keys of a lease, in one answer. The page breaks off a longer one. */
const answerBytesMax = 4 << 20;

/**
 * The keys of a lease in Base64; null if they are too many.
 * @param {string} ID
 * @returns {Promise<string[] | null>}
 */
async function keysOf(ID) {
  const answer = await callWithin("lease/timetolive", {ID, keys: true}, answerBytesMax);
  return answer && (answer.keys ?? []);
}

/** @param {Rights} rights */
export function leasesPart({edits}) {
  const list = h("div"), problem = alertLine();
  const wanted = input({required: true, pattern: "[0-9a-fA-F]{1,16}", class: "key"});

  async function load() {
    fill(list);
    const answer = await callWithin("lease/leases", {}, answerBytesMax).catch(error => {
      throw error instanceof Refused && error.code === 403
        ? new Error("Listing leases requires read permission for all of their keys. Look up a lease by its ID.") : error;
    });
    if (!answer) {
      throw new Error("There are too many leases to list. Look up a lease by its ID.");
    }
    /** @type {string[]} */
    const all = (answer.leases ?? []).map((/** @type {{ID: string}} */ one) => one.ID);
    await show(all.length > leasesAtOnce ? `The first ${leasesAtOnce} of ${number(all.length)} leases` : "Leases", all.slice(0, leasesAtOnce));
  }

  /**
   * @param {string} caption
   * @param {string[]} ids
   */
  async function show(caption, ids) {
    const rows = await Promise.all(ids.map(row));
    fill(list, rows.length === 0 ? h("p", null, "There are no leases.") : table(caption, ["Lease", "TTL left", "Keys", ...edits ? ["Actions"] : []], rows));
  }

  /** @param {string} ID */
  async function row(ID) {
    const {TTL = "0", grantedTTL} = await call("lease/timetolive", {ID});
    const name = h("span", {class: "key"}, leaseName(ID));
    if (!grantedTTL) {
      return [name, "expired, revoked or never granted", "", ...edits ? [""] : []];
    }
    const keys = h("div", null, button("Show keys", () => attempt(problem, async () => {
      const all = await keysOf(ID);
      fill(keys, !all ? "too many to list" : all.length === 0 ? "none" : [
        h("ul", null, all.slice(0, keysShown).map(key => h("li", null, keyText(atob(key))))),
        all.length > keysShown && `and ${number(all.length - keysShown)} more`]);
    }), {class: "link"}));
    return [name, `${TTL} s of ${grantedTTL} s`, keys, ...edits ? [button("Revoke", () => attempt(problem, () => revoke(ID)))] : []];
  }

  /** @param {string} ID */
  async function revoke(ID) {
    const keys = await keysOf(ID);
    if (confirm(`Revoke the lease ${leaseName(ID)}, and delete its keys? It has ${keys ? counted(keys.length, "key") : "too many keys to list"} now.`)) {
      await call("lease/revoke", {ID});
      await load();
    }
  }

  const lookUp = form("Look up", () => show("Lease", [String(BigInt.asIntN(64, BigInt(`0x${wanted.value}`)))]), field("Lease ID (hex)", wanted));
  lookUp.lastChild?.before(button("List all", () => attempt(problem, load)));
  return {element: h("div", null, lookUp, h("section", {class: "panel"}, problem, list)), load: () => attempt(problem, load)};
}

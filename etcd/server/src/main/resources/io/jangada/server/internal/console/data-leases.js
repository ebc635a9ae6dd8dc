// The part "Leases" of the data view. A lease may have very many keys, so the page asks for them only on request.
import {Refused, call, callWithin, change} from "./api.js";
import {alertLine, attempt, button, counted, field, form, input, keyText, leaseName, reader} from "./data-controls.js";
import {fill, h, table} from "./dom.js";
import {number, timeOfDay} from "./figures.js";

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
  const list = h("div"), listing = reader(), problem = alertLine();
  const wanted = input({required: true, pattern: "[0-9a-fA-F]{1,16}", class: "key"});

  /** Reads what the list shows: all leases, or one. */
  let query = readAll;

  /** @param {typeof query} next */
  function load(next = query) {
    query = next;
    fill(list);
    fill(problem);
    return listing.run(query);
  }

  /** @param {AbortSignal} signal */
  async function readAll(signal) {
    const answer = await callWithin("lease/leases", {}, answerBytesMax).catch(error => {
      throw error instanceof Refused && error.code === 403
        ? new Error("Listing leases requires read permission for all of their keys. Look up a lease by its ID.") : error;
    });
    if (!answer) {
      throw new Error("There are too many leases to list. Look up a lease by its ID.");
    }
    /** @type {string[]} */
    const all = (answer.leases ?? []).map((/** @type {{ID: string}} */ one) => one.ID);
    await show(all.length > leasesAtOnce ? `The first ${leasesAtOnce} of ${number(all.length)} leases` : "Leases", all.slice(0, leasesAtOnce), signal);
  }

  /**
   * @param {string} caption
   * @param {string[]} ids
   * @param {AbortSignal} signal
   */
  async function show(caption, ids, signal) {
    const rows = await Promise.all(ids.map(row));
    signal.throwIfAborted();
    fill(list, rows.length === 0 ? h("p", null, "There are no leases.")
      : table(`${caption} at ${timeOfDay(Date.now())}`, ["Lease", "TTL left", "Keys", ...edits ? ["Actions"] : []], rows));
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
      await change("lease/revoke", {ID}).finally(() => void load()); // A change that failed may have happened.
    }
  }

  const lookUp = form("Look up", () => {
    const id = String(BigInt.asIntN(64, BigInt(`0x${wanted.value}`)));
    return load(signal => show("Lease", [id], signal));
  }, field("Lease ID (hex)", wanted));
  lookUp.lastChild?.before(button("List all", () => load(readAll)));
  return {element: h("div", null, lookUp, h("section", {class: "panel"}, problem, listing.element, list)), load: () => load(readAll), stop: listing.stop};
}

// The view of the heaviest clients of the page's member. The member sorts and cuts the list, and sends it only to administrators.
import {Refused, askBriefly, reason} from "./api.js";
import {fill, h, say, table} from "./dom.js";
import {age, number, perSecond, size, time} from "./figures.js";
import {findingList} from "./health.js";

/** @import {About, View} from "./types.js" */
/**
 * @typedef {{kind: string, name: string, connections: number, requests: number, receivedBytes: number, sentBytes: number,
 *   heldBytes: number, waiting: number, waitedMillis: number, refusals: number}} Client
 */
/** @typedef {{windowMillis: number, clientCount: number, clients: Client[]}} Top */

const orders = ["Load", "Requests", "In", "Out", "Memory", "Waited", "Refused"];
const heads = ["Client", "Connections", "Requests", "In", "Out", "Memory", "Waiting", "Waited", "Refused"];

/**
 * @param {Client} client
 * @param {number} seconds the time that its sums cover
 * @param {About} about
 */
function row(client, seconds, about) {
  const cells = [number(client.connections), perSecond(client.requests / seconds),
    `${size(client.receivedBytes / seconds)}/s`, `${size(client.sentBytes / seconds)}/s`, size(client.heldBytes),
    number(client.waiting), client.waitedMillis >= 10_000 || client.waitedMillis === 0 ? age(client.waitedMillis) : time(client.waitedMillis / 1000),
    number(client.refusals)];
  return h("tr", null,
    h("th", {scope: "row"}, h("span", {class: "quiet"}, client.kind), " ", h("bdi", {class: "key"}, client.name),
      client.kind === "address" && client.name === about.trickleAddress && " (background writes)"),
    cells.map(cell => h("td", null, cell)));
}

/**
 * @param {{about: About}} context
 * @returns {View}
 */
export function clientsView({about}) {
  const sentence = h("p", {class: "lead"});
  const findings = findingList();
  // Only the rows change, so that the table keeps the focus and its scroll position.
  const list = table("Top clients", heads, []);
  const rows = /** @type {Element} */ (list.querySelector("tbody"));
  let order = orders[0], isAsking = false, isDenied = false, memberName = "";
  const buttons = orders.map(name => h("button", {type: "button", "aria-pressed": String(name === order), onclick: () => sortBy(name)}, name));
  const panel = h("section", {class: "panel clients", hidden: true},
    h("div", {class: "buttons", role: "group", "aria-label": "Sort by"}, h("span", {class: "quiet"}, "Sort by"), buttons), list,
    h("p", {class: "quiet"}, "Programs with the same user, certificate or address share a row. The requests of this page count too."));

  /** @param {string} name */
  function sortBy(name) {
    order = name;
    buttons.forEach((button, at) => button.setAttribute("aria-pressed", String(orders[at] === order)));
    refresh();
  }

  async function refresh() {
    if (isAsking || isDenied) {
      return;
    }
    isAsking = true;
    try {
      /** @type {Top} */
      const top = await askBriefly(`clients/${order.toLowerCase()}`);
      say(sentence, `${memberName} had ${number(top.clientCount)} ${top.clientCount === 1 ? "client" : "clients"} in the last ${age(top.windowMillis)}.`);
      fill(rows, top.clients.map(client => row(client, top.windowMillis / 1000, about)));
      panel.hidden = false;
    } catch (error) {
      isDenied = error instanceof Refused && error.code === 403;
      say(sentence, isDenied ? "You need the root role to list the clients." : `Could not list the clients: ${reason(error)}.`);
      fill(rows);
      panel.hidden = true;
    } finally {
      isAsking = false;
    }
  }

  return {
    element: h("div", null, h("h1", null, "Clients"), sentence, findings.element, panel),
    update({member}) {
      memberName = member.name;
      findings.update((member.health ?? []).filter(one => one.check === "load"));
      refresh();
    },
  };
}

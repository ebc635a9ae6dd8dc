// The banner above every view, for a lost quorum or a split brain. The member decides both, so an ordinary election shows no banner.
import {fill, h} from "./dom.js";

/** @typedef {{title: string, text: string}} Notice */

const banner = /** @type {HTMLElement} */ (document.getElementById("quorum"));
const lostQuorum = {title: "Quorum lost.", text: "This member cannot reach a leader, so its writes and linearizable reads fail."};
const splitBrain = {title: "Split brain.", text: "Two clusters run under this cluster ID, and both may accept writes."};
let shown = "";

/**
 * A split brain comes first: it may be the cause of a lost quorum.
 * @param {{quorumLost?: boolean, health?: {check: string, text: string}[]}} member
 */
export function noticeOf({quorumLost, health = []}) {
  const isSplit = health.some(one => one.check === "origin" || one.text.startsWith("there are two groups"));
  return isSplit ? splitBrain : quorumLost ? lostQuorum : undefined;
}

/**
 * @param {Notice | undefined} notice
 * @param {{links: boolean}} options whether the user can open the Cluster view
 */
export function showNotice(notice, {links}) {
  const content = JSON.stringify([notice, links]);
  if (content !== shown) { // A screen reader announces every change.
    shown = content;
    fill(banner, notice && [h("strong", null, notice.title), ` ${notice.text} `, links && h("a", {href: "#cluster"}, "See the cause and what to do")]);
  }
}

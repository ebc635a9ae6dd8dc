// The lost-quorum banner above every view. The member decides when quorum is lost, so an ordinary election shows no banner.
import {fill, h} from "./dom.js";

const banner = /** @type {HTMLElement} */ (document.getElementById("quorum"));

/** @param {boolean} isLost */
export function showQuorum(isLost) {
  if (banner.hasChildNodes() !== isLost) { // A screen reader announces every change.
    fill(banner, isLost && [h("strong", null, "Quorum lost."),
      " This member cannot reach a leader, so its writes and linearizable reads fail. ", h("a", {href: "#cluster"}, "See the cause and what to do")]);
  }
}

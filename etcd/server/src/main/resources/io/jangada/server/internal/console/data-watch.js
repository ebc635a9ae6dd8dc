// Live changes of keys.
import {Refused, stream} from "./api.js";
import {oneLine} from "./data-bytes.js";
import {alertLine, attempt, button, counted, keyLink, keyText, latest} from "./data-controls.js";
import {prefixed, toJson, within} from "./data-ranges.js";
import {keyValue} from "./data-store.js";
import {fill, h, say} from "./dom.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Rights} from "./data-rights.js" */

/** @typedef {{created?: boolean, canceled?: boolean, cancel_reason?: string, events?: {type?: string, kv: Record<string, string>}[]}} Message */

const eventsMax = 100;
const valueBytesShown = 200;

/**
 * @param {Rights} rights
 * @param {(key: Bytes) => unknown} open
 */
export function watchPanel(rights, open) {
  const element = h("section", {class: "panel", hidden: true}), watching = latest();

  function stop() {
    watching.stop();
    element.hidden = true;
    fill(element);
  }

  /** @param {{type?: string, kv: Record<string, string>}} event */
  function line({type, kv}) {
    const {key, value, revision} = keyValue(kv);
    return h("li", null, h("span", null, `revision ${revision}`), h("span", null, keyLink(key, open), type === "DELETE" ? " was deleted"
      : [" = ", h("span", {class: "key"}, oneLine(value.slice(0, valueBytesShown)), value.length > valueBytesShown && "…")]));
  }

  /** @param {Bytes} prefix */
  function start(prefix) {
    const events = h("ol", {class: "events live"}), status = h("p", {class: "quiet"}, "Starting …"), problem = alertLine();
    const ranges = within(rights.readable, prefixed(prefix)), signal = watching.begin();
    let seen = 0, created = 0;

    /** @param {Message} message */
    function take({events: all = [], ...message}) {
      if (message.canceled) {
        throw new Refused(message.cancel_reason ?? "The member canceled the watch. Select Watch to start a new one.", 400);
      }
      seen += all.length;
      created += message.created ? 1 : 0;
      events.prepend(...all.slice(-eventsMax).map(line).reverse());
      while (events.childElementCount > eventsMax) {
        events.lastChild?.remove();
      }
      if (created === ranges.length) {
        say(status, seen === 0 ? "No changes yet." : counted(seen, "change"));
      }
    }

    fill(element, h("div", {class: "top"}, h("h2", null, "Live changes", prefix && [" to ", keyText(prefix), "…"]), button("Stop", stop)),
      status, problem, events);
    element.hidden = false;
    attempt(problem, async () => {
      try {
        if (ranges.length === 0) {
          throw new Error("You do not have read permission for this prefix.");
        }
        await stream("watch", ranges.map(range => ({create_request: toJson(range)})), take, signal);
        throw new Error("The member closed the watch. Select Watch to start a new one.");
      } finally {
        if (!signal.aborted) {
          watching.stop();
          say(status, created === 0 ? "The watch did not start." : `The watch stopped after ${counted(seen, "change")}.`);
        }
      }
    });
  }

  return {element, start, stop};
}

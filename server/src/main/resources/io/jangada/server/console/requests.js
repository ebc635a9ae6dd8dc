// Requests whose way was recorded, and one of them step by step on the picture.
import {ask, Refused} from "./api.js";
import {fill, h} from "./dom.js";
import {time} from "./figures.js";

/** Where on the picture a step happens, and what it means. */
const steps = {
  received: ["client", "request", "The member has read the request."],
  checked: ["client", "request", "The request is allowed."],
  proposed: ["raftNode", "request", "The member proposes the command."],
  forwarded: ["network", "sending", "A follower has sent the proposal to the leader."],
  appended: ["raft", "request", "The entry is in the leader's log, in memory."],
  sent: ["network", "sending", "The entry is on its way to another member."],
  written: ["log on disk", "", "The entry is in the file, and not durable yet."],
  forced: ["log on disk", "", "The entry is durable on this member."],
  acknowledged: ["raft", "receiving", "Another member has stored the entry."],
  committed: ["raft", "applying", "A majority has stored the entry: it can no longer be lost."],
  applying: ["state machine", "applying", "The state machine has the command."],
  applied: ["state machine", "applying", "The command is applied."],
  read: ["state machine", "applying", "The value is read."],
  answered: ["client", "applying", "The client has its answer."],
  indexasked: ["raftNode", "request", "The member asks the leader how new the answer must be."],
  quorumasked: ["network", "sending", "The leader asks another member whether it still leads."],
  confirmed: ["raft", "receiving", "Another member confirms the leader."],
  indexknown: ["raftNode", "applying", "The member knows how new the answer must be."],
};

const placeOf = name => steps[name.toLowerCase().replaceAll(/[^a-z]/g, "")] ?? ["raftNode", "", ""];

export function requests(drawing, {about}) {
  const list = h("div");
  const element = h("section", {class: "panel", hidden: true}, h("h2", null, "Single requests"),
    h("p", {class: "quiet"}, "Slow requests, and those that asked for a timeline. Choose one to follow its way on the picture."), list);
  let open = null, shown = "", isMissing = !about.requests, next = 0;

  function follow(trace, at) {
    open = trace;
    const step = trace.steps[at];
    const [box, flow, text] = placeOf(step.name);
    drawing.show({box, flow});
    const go = to => () => {
      follow(trace, to);
      list.querySelector(to > at ? "[data-go=next]" : "[data-go=back]")?.focus();
    };
    fill(list,
      h("h3", null, `${trace.request}, ${time(trace.tookNanos / 1e9)}`), h("pre", null, trace.content),
      h("p", {class: "step", role: "status"}, h("strong", null, `${at + 1} of ${trace.steps.length}: ${step.name}`),
        ` ${text} ${step.member ? `(${step.member}, ` : "("}after ${time(step.nanos / 1e9)}${step.thread ? `, on ${step.thread}` : ""})`),
      h("div", {class: "buttons"},
        h("button", {type: "button", "data-go": "back", disabled: at === 0, onclick: go(at - 1)}, "Back"),
        h("button", {type: "button", "data-go": "next", class: "main", disabled: at === trace.steps.length - 1, onclick: go(at + 1)}, "Next step"),
        h("button", {type: "button", onclick: close}, "Close")));
  }

  function close() {
    open = null;
    shown = "";
    next = 0;
    drawing.show(null);
  }

  return {
    element,
    async update() {
      if (open || isMissing || Date.now() < next) {
        return;
      }
      next = Date.now() + 3000;
      try {
        const {recent, slow} = await ask("requests");
        const all = [...recent, ...slow].filter(trace => trace.steps.length > 0)
          .filter((trace, at, every) => every.findIndex(one => one.id === trace.id) === at).slice(0, 50);
        element.hidden = false;
        if (open || shown === String(all.map(trace => trace.id))) {
          return;
        }
        shown = String(all.map(trace => trace.id));
        fill(list, all.length === 0 ? h("p", null, "None yet.") : h("ul", {class: "requests"}, all.map(trace =>
          h("li", null, h("button", {type: "button", onclick: () => follow(trace, 0)},
            h("strong", null, trace.request), h("span", {class: "text"}, trace.content), h("span", null, time(trace.tookNanos / 1e9)))))));
      } catch (error) {
        isMissing = error instanceof Refused && error.code === 404;
      }
    },
  };
}

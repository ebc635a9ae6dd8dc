// The buttons of `jangada demo`. The demo's process serves their routes; no member has them.
import {fill, h, say} from "./dom.js";

/** @typedef {{name: string, state: string, actions: string[]}} DemoMember */
/** @typedef {{members: DemoMember[], shown: string, trickle: "on" | "off" | "failing"}} DemoState */

const REQUEST_MILLIS_MAX = 10_000;

/** The label and the explanation of each action, by its name in the routes. @type {Record<string, [string, string]>} */
const actions = {
  "kill": ["Kill", "Ends the process with SIGKILL."],
  "freeze": ["Freeze", "Stops the process with SIGSTOP."],
  "thaw": ["Thaw", "Lets the process go on."],
  "cut-off": ["Cut off", "Drops all traffic between this member and the others."],
  "reconnect": ["Reconnect", "Lets the traffic pass again."],
  "restart": ["Restart", "Kills the process if it runs, and starts it with the same data."],
};
/** The actions of each button. It shows the one that is possible, or else the first. */
const buttonActions = [["kill"], ["freeze", "thaw"], ["cut-off", "reconnect"], ["restart"]];

/**
 * @param {"GET" | "POST"} method
 * @param {string} path
 * @returns {Promise<DemoState>}
 */
async function request(method, path) {
  const response = await fetch(path, {method, cache: "no-store", signal: AbortSignal.timeout(REQUEST_MILLIS_MAX)})
    .catch(() => Promise.reject(new Error("The demo does not answer.")));
  const answer = await response.json();
  if (!response.ok) {
    throw new Error(answer.message);
  }
  return answer;
}

/**
 * The state and the buttons of one member. The buttons stay in the page, so that they keep the focus.
 * @param {string} name
 * @param {(path: string) => void} post
 */
function memberControls(name, post) {
  const state = h("span", {class: "demo-state", role: "status"});
  const buttons = buttonActions.map(own => {
    const button = h("button", {type: "button"});
    button.addEventListener("click", () => post(`/demo/members/${name}/${button.value}`));
    return {own, button};
  });
  const element = h("div", {class: "demo-member", role: "group", "aria-label": `Member ${name}`},
    h("p", null, h("strong", null, name), " ", state), h("div", null, buttons.map(one => one.button)));
  return {
    element,
    /** @param {DemoMember} member */
    show(member) {
      say(state, member.state);
      element.dataset.state = member.state;
      for (const {own, button} of buttons) {
        const possible = own.find(action => member.actions.includes(action));
        button.value = possible ?? own[0];
        button.disabled = !possible;
        const [label, explanation] = actions[button.value];
        say(button, label);
        button.title = explanation;
        button.setAttribute("aria-label", `${label} ${name}`);
      }
    },
  };
}

/**
 * The demo's buttons. The caller calls `update` once a second, even while no member answers.
 * @param {{sendPut: () => unknown}} flow `sendPut` sends a traced put, and follows it
 */
export function demoControls({sendPut}) {
  /** @type {Map<string, ReturnType<typeof memberControls>>} */
  const members = new Map();
  const list = h("div", {class: "demo-members"});
  const trickle = h("input", {type: "checkbox", role: "switch"});
  trickle.addEventListener("change", () => post(`/demo/trickle/${trickle.checked ? "on" : "off"}`));
  const note = h("p", {class: "problem", role: "status"});
  /** The requests run one after the other, so an older state never replaces a newer one. */
  let queue = Promise.resolve();
  let waitingCount = 0, isStopped = false, refusal = "";

  /** @param {DemoState} state */
  function show(state) {
    if (members.size === 0) {
      state.members.forEach(({name}) => members.set(name, memberControls(name, post)));
      fill(list, [...members.values()].map(member => member.element));
    }
    state.members.forEach(member => members.get(member.name)?.show(member));
    if (waitingCount === 1) { // Otherwise the user may just have turned the switch.
      trickle.checked = state.trickle !== "off";
    }
    say(note, refusal || (state.trickle === "failing" ? "The steady puts fail." : ""));
  }

  /**
   * @param {"GET" | "POST"} method
   * @param {string} path
   */
  function enqueue(method, path) {
    waitingCount++;
    queue = queue.then(() => request(method, path)).then(show).catch(error => {
      refusal = method === "POST" ? error.message : refusal;
      say(note, error.message);
    }).finally(() => waitingCount--);
  }

  /** @param {string} path */
  function post(path) {
    refusal = "";
    enqueue("POST", path);
  }

  function update() {
    if (waitingCount === 0 && !isStopped) {
      enqueue("GET", "/demo");
    }
  }

  update();
  return {
    element: h("section", {class: "demo", "aria-label": "Demo"},
      h("div", {class: "demo-puts"},
        h("button", {type: "button", class: "main", onclick: () => sendPut()}, "Send a put"),
        h("label", null, trickle, "Steady puts")),
      list, note),
    update,
    stop() {
      isStopped = true;
    },
  };
}

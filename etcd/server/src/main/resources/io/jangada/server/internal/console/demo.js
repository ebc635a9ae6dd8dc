// The buttons of `jangada demo`. The demo's process serves their routes; no member has them.
import {h, say} from "./dom.js";
import {plainWords} from "./errors.js";
import {menu} from "./menu.js";

/** @typedef {{name: string, state: string, actions: string[]}} DemoMember */
/** @typedef {{members: DemoMember[], shown: string, trickle: "on" | "off" | "failing", trickleFailure?: string}} DemoState */

const REQUEST_MILLIS_MAX = 10_000;

/** The label and the explanation of each action, by its name in the routes. @type {Record<string, [string, string]>} */
const actions = {
  "kill": ["Kill", "Kills the process with SIGKILL."],
  "freeze": ["Freeze", "Suspends the process with SIGSTOP."],
  "thaw": ["Resume", "Resumes the process with SIGCONT."],
  "cut-off": ["Partition", "Drops all traffic between this member and its peers."],
  "reconnect": ["Reconnect", "Heals the network partition."],
  "restart": ["Restart", "Kills the process and restarts it with the same data."],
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
    .catch(() => Promise.reject(new Error("The demo is not responding. Check that jangada demo is still running.")));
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
    const label = h("span"), explanation = h("small");
    const button = h("button", {type: "button"}, label, explanation);
    button.addEventListener("click", () => post(`/demo/members/${name}/${button.value}`));
    return {own, button, label, explanation};
  });
  const faults = menu("Faults", 320, buttons.map(one => one.button));
  faults.opener.setAttribute("aria-label", `Faults for ${name}`);
  const element = h("div", {class: "demo-member", hidden: true}, h("strong", null, name), faults.element, state);
  return {
    element,
    /** @param {DemoMember} member */
    show(member) {
      say(state, member.state === "cut off" ? "partitioned" : member.state);
      element.hidden = false;
      element.dataset.state = member.state;
      for (const {own, button, label, explanation} of buttons) {
        const possible = own.find(action => member.actions.includes(action));
        button.value = possible ?? own[0];
        button.disabled = !possible;
        const [verb, effect] = actions[button.value];
        say(label, verb);
        say(explanation, effect);
        button.setAttribute("aria-label", `${verb} ${name}`);
      }
    },
  };
}

/** The demo's buttons. The caller calls `update` once a second, even while no member responds. */
export function demoControls() {
  /** @type {Map<string, ReturnType<typeof memberControls>>} */
  const members = new Map();
  /** Holds the buttons of members that have no card: a page that loads while all members are down must still restart them. */
  const list = h("div", {class: "demo-members"});
  const trickle = h("input", {type: "checkbox", role: "switch"});
  trickle.addEventListener("change", () => post(`/demo/trickle/${trickle.checked ? "on" : "off"}`));
  const note = h("p", {class: "problem", role: "status"});
  /** The requests run one after the other, so an older state never replaces a newer one. */
  let queue = Promise.resolve();
  let waitingCount = 0, isStopped = false, refusal = "";

  /** @param {string} name */
  function controlsOf(name) {
    const controls = members.get(name) ?? memberControls(name, post);
    if (!members.has(name)) {
      members.set(name, controls);
      list.append(controls.element);
    }
    return controls;
  }

  /** @param {DemoState} state */
  function show(state) {
    state.members.forEach(member => controlsOf(member.name).show(member));
    if (waitingCount === 1) { // Otherwise the user may just have turned the switch.
      trickle.checked = state.trickle !== "off";
    }
    say(note, refusal || (state.trickleFailure ? `The background writes are failing: ${plainWords(state.trickleFailure)}.` : ""));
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
    element: h("div", {class: "demo"}, list, note),
    load: h("label", {class: "demo-load"}, trickle, "Background writes"),
    of: (/** @type {string} */ name) => controlsOf(name).element,
    update,
    stop() {
      isStopped = true;
    },
  };
}

// The form that asks for a user's name and password. It shows only what the member tells anyone.
import {login, reason} from "./api.js";
import {demoControls} from "./demo.js";
import {h, say} from "./dom.js";

/** @import {About} from "./types.js" */

/**
 * @param {About} about
 * @param {() => void} close runs after the login, or when none is needed any more
 */
export function loginPage(about, close) {
  const problem = h("p", {role: "alert", class: "problem"}), send = h("button", {class: "main"}, "Log in");
  const name = h("input", {name: "user", autocomplete: "username", required: true, autocapitalize: "none"});
  const password = h("input", {name: "password", type: "password", autocomplete: "current-password", required: true});
  // The demo's routes belong to its own process, and never ask for a user.
  const demo = about.demo ? demoControls() : null;
  const noQuorum = h("p", {class: "no-quorum", hidden: !about.quorumLost}, h("strong", null, "A login needs a quorum. "),
    "Most members are down, or this member cannot reach them. ", demo ? "Restart, resume or reconnect them with the Faults menus below."
      : ["Start them, or open the console of another member. ", h("code", null, "jangada doctor"), " works without a login, and says what to do."]);

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    send.disabled = true;
    say(send, "Logging in …");
    say(problem, "");
    try {
      await login(name.value, password.value);
      close();
    } catch (error) {
      say(problem, `Could not log in: ${reason(error)}.`);
      password.value = "";
      password.focus();
    } finally {
      send.disabled = false;
      say(send, "Log in");
    }
  }

  const form = h("form", {class: "panel", onsubmit: submit}, h("h1", null, "Log in"),
    h("p", null, "Authentication is enabled. Your roles determine what you can see."), noQuorum,
    about.json === false ? h("p", null, "A login needs the JSON API. To enable it, start the member with --enable-grpc-gateway.")
      : [h("label", null, "Username", name), h("label", null, "Password", password), problem, send]);
  return {
    element: h("div", {class: "login"}, form, demo && h("section", {class: "panel"}, h("h2", null, "The demo's members"), demo.element)),
    tick: demo?.update,
    stop: () => demo?.stop(),
    /** @param {About} now */
    update(now) {
      noQuorum.hidden = !now.quorumLost;
      if (now.auth === false) {
        close();
      }
    },
  };
}

// The form that asks for a user's name and password.
import {login, reason} from "./api.js";
import {h, say} from "./dom.js";

/** @param {() => void} loggedIn */
export function loginForm(loggedIn) {
  const problem = h("p", {role: "alert", class: "problem"});
  const name = h("input", {name: "user", autocomplete: "username", required: true, autocapitalize: "none"});
  const password = h("input", {name: "password", type: "password", autocomplete: "current-password", required: true});

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    try {
      await login(name.value, password.value);
      loggedIn();
    } catch (error) {
      say(problem, reason(error));
      password.value = "";
      password.focus();
    }
  }

  return h("form", {class: "login panel", onsubmit: submit}, h("h1", null, "Log in"),
    h("p", null, "Authentication is enabled. Your roles determine what you can see."),
    h("label", null, "Username", name), h("label", null, "Password", password), problem,
    h("button", {class: "main"}, "Log in"));
}

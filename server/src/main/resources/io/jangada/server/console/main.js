// Shows one view at a time, and asks the member once a second for what that view needs, while the page can be seen.
import {ask, isLoggedIn, login, logout, whenLoginIsNeeded} from "./api.js";
import {fill, h, say} from "./dom.js";
import {record} from "./charts.js";
import {clusterView} from "./cluster.js";
import {dataView} from "./data.js";
import {role} from "./figures.js";
import {flowView} from "./flow.js";

const views = {flow: ["Flow", flowView], cluster: ["Cluster", clusterView], data: ["Data", dataView]};
const place = document.getElementById("view");
const standing = document.getElementById("standing");
const leave = document.getElementById("leave");
const answers = {};
let about = {}, view = null, isAsking = false, isAsked = false;

function open() {
  const name = location.hash.slice(1) in views ? location.hash.slice(1) : "flow";
  const [title, make] = views[name];
  document.title = `${title} – Jangada console`;
  for (const link of document.querySelectorAll("nav a")) {
    if (link.hash === `#${name}`) {
      link.setAttribute("aria-current", "page");
    } else {
      link.removeAttribute("aria-current");
    }
  }
  view?.stop?.();
  view = make({about});
  fill(place, view.element);
  view.start?.();
  if (answers.member) {
    view.update(answers);
  }
  poll();
}

function askWho() {
  if (isAsked) {
    return;
  }
  isAsked = true;
  view?.stop?.();
  view = null;
  leave.hidden = true;
  const problem = h("p", {role: "alert", class: "problem"});
  const name = h("input", {name: "user", autocomplete: "username", required: true, autocapitalize: "none"});
  const password = h("input", {name: "password", type: "password", autocomplete: "current-password", required: true});
  fill(place, h("form", {class: "login panel", onsubmit: async event => {
    event.preventDefault();
    try {
      await login(name.value, password.value);
      isAsked = false;
      leave.hidden = false;
      open();
    } catch (error) {
      say(problem, error.message);
      password.value = "";
      password.focus();
    }
  }}, h("h1", null, "Log in"), h("p", null, "This cluster has users. You see what your roles allow."),
  h("label", null, "Name", name), h("label", null, "Password", password), problem,
  h("button", {class: "main"}, "Log in")));
  name.focus();
}

async function poll() {
  if (isAsking || document.hidden || !view) {
    return;
  }
  isAsking = true;
  const asked = view;
  try {
    const [member, cluster] = await Promise.all(["member", "cluster"].map(
      question => asked.needs?.includes(question) || question === "member" ? ask(question) : null));
    if (!answers.member || member.millis > answers.member.millis) {
      answers.before = answers.member;
      answers.member = member;
    }
    if (cluster) {
      answers.clusterBefore = answers.cluster;
      answers.cluster = cluster;
      record(answers.clusterBefore, cluster);
    }
    const own = answers.cluster?.members.find(one => one.self);
    say(standing, `${own?.name ?? "this member"}: ${role(member)}`);
    standing.classList.remove("problem");
    if (view === asked) {
      view.update(answers);
    }
  } catch (error) {
    say(standing, isAsked ? "" : `No answer: ${error.message}`);
    standing.classList.add("problem");
  } finally {
    isAsking = false;
  }
  if (answers.member && !answers.before) {
    setTimeout(poll, 300); // Rates need two answers.
  }
}

whenLoginIsNeeded(askWho);
leave.addEventListener("click", () => {
  logout();
  answers.member = answers.before = answers.cluster = answers.clusterBefore = undefined;
  askWho();
});
addEventListener("hashchange", () => {
  if (location.hash !== "#view" && !isAsked) {
    open();
    place.focus({preventScroll: true});
  }
});
document.addEventListener("visibilitychange", poll);
try {
  about = await ask("about");
} catch (error) {
  say(standing, error.message);
}
leave.hidden = !isLoggedIn();
open();
setInterval(poll, 1000);

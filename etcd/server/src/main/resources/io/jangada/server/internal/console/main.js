// Shows one view at a time, and asks the member once a second for what that view needs, while the page can be seen.
import {askBriefly, isLoggedIn, logout, reason, whenLoginIsNeeded} from "./api.js";
import {fill, h, say} from "./dom.js";
import {record} from "./charts.js";
import {clientsView} from "./clients.js";
import {clusterView} from "./cluster.js";
import {dataView} from "./data.js";
import {age, role} from "./figures.js";
import {flowView} from "./flow.js";
import {loginForm} from "./login.js";
import {seen} from "./members.js";
import {overviewView} from "./overview.js";
import {noticeOf, showNotice} from "./quorum.js";

/** @import {About, Answers, Cluster, Figures, View} from "./types.js" */

/** Figures are old after this time. The page asks every second, and a member may wait most of a second for its peers. */
const oldMillis = 3000;

/** @type {Record<string, [string, (context: {about: About}) => View]>} */
const views = {overview: ["Overview", overviewView], flow: ["Flow", flowView],
  cluster: ["Cluster", clusterView], data: ["Data", dataView], clients: ["Clients", clientsView]};
const [place, standing, freshness, leave] = ["view", "standing", "age", "leave"].map(id => /** @type {HTMLElement} */ (document.getElementById(id)));
const warning = h("p", {class: "lead warning"});
/** @type {About | undefined} */
let about;
/** @type {Answers | undefined} */
let answers;
/** @type {View | undefined} */
let view;
let isAsking = false, wantsLogin = false, answeredAt = Date.now(), failure = "";
/** @type {import("./quorum.js").Notice | undefined} */
let notice;

function open() {
  if (!about) {
    return;
  }
  const name = Object.hasOwn(views, location.hash.slice(1)) ? location.hash.slice(1) : "overview";
  const [title, make] = views[name];
  document.title = `${title} – Jangada console`;
  for (const link of document.querySelectorAll("nav a")) {
    if (link.getAttribute("href") === `#${name}`) {
      link.setAttribute("aria-current", "page");
    } else {
      link.removeAttribute("aria-current");
    }
  }
  view?.stop?.();
  view = make({about});
  fill(place, view.element);
  view.start?.();
  if (answers) {
    view.update(answers);
  }
  leave.hidden = !isLoggedIn();
  tick();
}

function askForLogin() {
  if (wantsLogin) {
    return;
  }
  wantsLogin = true;
  view?.stop?.();
  view = answers = undefined;
  leave.hidden = true;
  fill(place, loginForm(() => {
    wantsLogin = false;
    answeredAt = Date.now();
    open();
  }));
  place.querySelector("input")?.focus();
  showAge();
}

/**
 * @param {Figures} member
 * @param {Cluster | undefined} cluster
 * @returns {Answers}
 */
function remember(member, cluster) {
  const last = answers?.member;
  const before = last?.id !== member.id ? undefined : last.millis === member.millis ? answers?.before : last;
  const members = answers?.members ?? [];
  if (!cluster) {
    return {member, before, members}; // A view that shows the cluster later must not begin with old figures.
  }
  record(answers?.cluster, cluster);
  return {member, before, cluster, clusterBefore: answers?.cluster, members: seen(members, cluster)};
}

async function poll() {
  if (isAsking || document.hidden) {
    return;
  }
  isAsking = true;
  const asked = view;
  try {
    if (!asked) { // This route needs no user, so the login form has the banner too.
      about = await askBriefly("about");
      notice = noticeOf(about ?? {});
    } else {
      /** @type {Cluster | undefined} */
      const cluster = asked.needs?.includes("cluster") ? await askBriefly("cluster") : undefined;
      const own = cluster?.members.find(one => one.self);
      answers = remember(own?.figures ?? await askBriefly("member"), cluster);
      notice = noticeOf(answers.member);
      say(standing, `${own?.name || "this member"}: ${own?.learner ? "learner" : role(answers.member)}`);
    }
    answeredAt = Date.now();
    failure = "";
  } catch (error) {
    failure = reason(error);
  } finally {
    isAsking = false;
  }
  if (!view && !wantsLogin) {
    open();
  } else if (answers && !failure && view === asked) {
    view?.update(answers);
  } else if (view !== asked) {
    poll();
  }
  showAge();
}

/** Says how old the figures are. Old ones lose their colour, and a warning replaces the view's sentence, which may no longer be true. */
function showAge() {
  const millis = Date.now() - answeredAt;
  const isOld = millis > oldMillis && !wantsLogin;
  showNotice(millis <= oldMillis ? notice : undefined); // An unreachable member says nothing about the quorum.
  place.classList.toggle("old", isOld);
  standing.classList.toggle("problem", isOld);
  say(freshness, answers ? `updated ${age(millis)} ago` : "");
  warning.remove();
  if (wantsLogin) {
    say(standing, "");
  } else if (isOld) {
    say(standing, "No response");
    say(warning, `No response for ${age(millis)}${failure && `: ${failure}`}.${answers ? " The data below is stale." : ""}`);
    place.prepend(warning);
  }
}

function tick() {
  view?.tick?.();
  showAge();
  poll();
}

whenLoginIsNeeded(askForLogin);
leave.addEventListener("click", () => {
  logout();
  askForLogin();
});
addEventListener("hashchange", () => {
  if (location.hash !== "#view" && !wantsLogin) {
    open();
    place.focus({preventScroll: true});
  }
});
document.addEventListener("visibilitychange", tick);
setInterval(tick, 1000);
tick();

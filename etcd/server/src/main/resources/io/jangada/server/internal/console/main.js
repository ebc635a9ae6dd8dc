// Shows one view at a time, and asks the member for the state of the cluster once a second, while the page can be seen.
import {askBriefly, isLoggedIn, logout, reason, whenLoginIsNeeded} from "./api.js";
import {fill, h, say} from "./dom.js";
import {record} from "./charts.js";
import {clientsView} from "./clients.js";
import {clusterView} from "./cluster.js";
import {dataView} from "./data.js";
import {age, role} from "./figures.js";
import {flowView} from "./flow.js";
import {loginPage} from "./login.js";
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
/** Takes the place of the view while the member wants to know who asks. @type {ReturnType<typeof loginPage> | undefined} */
let login;
let isAsking = false, wasServing = true, answeredAt = Date.now(), failure = "";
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
  if (login || !about) {
    return;
  }
  view?.stop?.();
  view = answers = undefined;
  leave.hidden = true;
  login = loginPage(about, closeLogin);
  fill(place, login.element);
  place.querySelector("input")?.focus();
  showAge();
}

function closeLogin() {
  login?.stop();
  login = undefined;
  answeredAt = Date.now();
  open();
}

/**
 * @param {Figures} member
 * @param {Cluster} cluster
 * @returns {Answers}
 */
function remember(member, cluster) {
  const members = seen(answers?.members ?? [], cluster);
  if (member.millis !== answers?.member.millis) { // The member repeats an answer that is still fresh.
    record(members);
  }
  return {member, cluster, members};
}

async function poll() {
  if (isAsking || document.hidden) {
    return;
  }
  isAsking = true;
  const asked = view;
  try {
    if (!asked) { // This route needs no user, so the login has the banner too.
      about = await askBriefly("about");
      notice = noticeOf(about ?? {});
    } else {
      /** @type {Cluster} */
      const cluster = await askBriefly("cluster");
      const own = cluster.members.find(one => one.self);
      answers = remember(own?.figures ?? await askBriefly("member"), cluster);
      notice = noticeOf(answers.member);
      say(standing, `${answers.member.name}: ${own?.learner ? "learner" : role(answers.member)}`);
    }
    answeredAt = Date.now();
    failure = "";
  } catch (error) {
    failure = reason(error);
  } finally {
    isAsking = false;
  }
  if (view !== asked) {
    poll();
  } else {
    present();
  }
  showAge();
}

/** Passes the result of a poll to the login or the view. */
function present() {
  if (!view && !login) {
    open();
  } else if (!failure && about) {
    login?.update(about);
  }
  if (!failure && answers) {
    view?.update(answers);
  }
  const serves = !failure && !answers?.member.quorumLost;
  if (serves && !wasServing) {
    view?.recovered?.();
  }
  wasServing = serves;
}

/** Says how old the figures are. Old ones lose their colour, and a warning replaces the view's sentence, which may no longer be true. */
function showAge() {
  const millis = Date.now() - answeredAt;
  const isOld = millis > oldMillis;
  showNotice(isOld ? undefined : notice, {links: !login}); // An unreachable member says nothing about the quorum.
  place.classList.toggle("old", isOld && !login);
  standing.classList.toggle("problem", isOld);
  say(freshness, answers ? `updated ${age(millis)} ago` : "");
  warning.remove();
  if (isOld) {
    say(standing, "No response");
    say(warning, `No response for ${age(millis)}${failure && `: ${failure}`}.${answers ? " The data below is stale." : ""}`);
    place.prepend(warning);
  } else if (login) {
    say(standing, "");
  }
}

function tick() {
  (login ?? view)?.tick?.();
  showAge();
  poll();
}

whenLoginIsNeeded(askForLogin);
leave.addEventListener("click", () => {
  logout();
  askForLogin();
});
addEventListener("hashchange", () => {
  if (location.hash !== "#view" && !login) {
    open();
    place.focus({preventScroll: true});
  }
});
document.addEventListener("visibilitychange", tick);
setInterval(tick, 1000);
tick();

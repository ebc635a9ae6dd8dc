// The data view: keys, their space, leases, users and roles, by the JSON API. It edits only where the member's flag allows that.
import {askForLogin, isLoggedIn} from "./api.js";
import {visible} from "./data-bytes.js";
import {alertLine, attempt, button, latest} from "./data-controls.js";
import {keysPart} from "./data-keys.js";
import {leasesPart} from "./data-leases.js";
import {readRights} from "./data-rights.js";
import {spacePart, stopScan} from "./data-space.js";
import {usersPart} from "./data-users.js";
import {fill, h} from "./dom.js";

/** @import {Rights} from "./data-rights.js" */
/** @import {About, View} from "./types.js" */

/**
 * The keys as the user last had them. Text that is not saved outlives a visit to another view, and the end of a token.
 * @type {{user: string, part: ReturnType<typeof keysPart>} | null}
 */
let keys = null;

addEventListener("beforeunload", event => {
  if (keys?.part.isChanged()) {
    event.preventDefault();
  }
});

/** @param {Rights} rights */
function whoAsks({user, roles, isRoot}) {
  const byCertificate = !isLoggedIn();
  return user !== "" && h("p", {class: "who"}, "You are ", h("strong", null, visible(user)), byCertificate ? ", authenticated by your client certificate. " : ". ",
    !isRoot && (roles.length > 0 ? "Lists, counts and sizes include only the keys that you can read. " : "This user has no roles. "),
    byCertificate && button("Log in with a password", askForLogin, {class: "link"}));
}

/** @param {Rights} rights */
function parts(rights) {
  if (keys?.user !== rights.user || !keys.part.isChanged()) {
    keys = {user: rights.user, part: keysPart(rights)};
  }
  const place = h("div");
  const all = {Keys: keys.part, Space: spacePart(rights), Leases: leasesPart(rights), "Users and roles": usersPart(rights)};
  const choices = Object.entries(all).map(([name, part]) => {
    const choice = button(name, () => {
      choices.forEach(one => one.setAttribute("aria-pressed", String(one === choice)));
      fill(place, part.element);
      stopScan();
      part.load();
    });
    return choice;
  });
  choices[0].click();
  return [whoAsks(rights), h("div", {class: "buttons", role: "group", "aria-label": "What to show"}, choices), place];
}

/**
 * @param {{about: About}} context
 * @returns {View}
 */
export function dataView({about}) {
  if (about.json === false) {
    return {element: h("div", null, h("h1", null, "Data"),
      h("p", null, "This view needs the JSON API, which is disabled on this member. To enable it, start the member with --enable-grpc-gateway.")), update() {}};
  }
  const edits = about.console === "on", content = h("div"), problem = alertLine(), starting = latest();
  let hasFailed = false;

  async function start() {
    hasFailed = false;
    const signal = starting.begin();
    await attempt(problem, async () => {
      const rights = await readRights(edits);
      signal.throwIfAborted();
      fill(content, parts(rights));
    });
    hasFailed = problem.textContent !== "";
  }

  return {
    element: h("div", {class: "data"}, h("h1", null, "Data"),
      h("p", {class: "lead"}, edits ? "Editing is enabled, subject to your permissions." : "This console is read-only."), problem, content),
    start,
    stop() {
      starting.stop();
      stopScan();
      keys?.part.stop();
      keys = keys?.part.isChanged() ? keys : null;
    },
    update() { // The member answers again.
      if (hasFailed) {
        start();
      }
    },
  };
}

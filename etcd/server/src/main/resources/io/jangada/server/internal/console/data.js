// The data view: keys, their space, leases, users and roles, by the JSON API. It edits only where the member's flag allows that.
import {askForLogin, isLoggedIn} from "./api.js";
import {visible} from "./data-bytes.js";
import {button, reader, retryReads} from "./data-controls.js";
import {keysPart} from "./data-keys.js";
import {leasesPart} from "./data-leases.js";
import {readRights} from "./data-rights.js";
import {spacePart} from "./data-space.js";
import {usersPart} from "./data-users.js";
import {fill, h} from "./dom.js";

/** @import {Rights} from "./data-rights.js" */
/** @import {About, View} from "./types.js" */

/**
 * The keys as the user last had them. Text that is not saved outlives a visit to another view, and the end of a token.
 * @type {{rights: Rights, part: ReturnType<typeof keysPart>} | null}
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

/**
 * Shows one part at a time in `content`, first the one named `chosen`.
 * @param {HTMLElement} content
 * @param {Rights} rights
 * @param {string} chosen
 */
function showParts(content, rights, chosen) {
  if (keys?.rights.user === rights.user) {
    Object.assign(keys.rights, rights);
  } else {
    keys?.part.stop();
    keys = {rights, part: keysPart(rights)};
  }
  const place = h("div"), others = {Space: spacePart(rights), Leases: leasesPart(rights), "Users and roles": usersPart(rights)};
  const stop = () => Object.values(others).forEach(part => part.stop());
  const choices = Object.entries({Keys: keys.part, ...others}).map(([name, part]) => button(name, () => {
    chosen = name;
    choices.forEach(one => one.setAttribute("aria-pressed", String(one.textContent === name)));
    fill(place, part.element);
    stop();
    part.load();
  }));
  fill(content, whoAsks(rights), h("div", {class: "buttons", role: "group", "aria-label": "What to show"}, choices), place);
  choices.find(one => one.textContent === chosen)?.click();
  return {rights: JSON.stringify(rights), chosen: () => chosen, stop};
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
  const edits = about.console === "on", content = h("div", {ondenied: start}), starting = reader();
  const element = h("div", {class: "data"}, h("h1", null, "Data"),
    h("p", {class: "lead"}, edits ? "Editing is enabled, subject to your permissions." : "This console is read-only."), starting.element, content);
  /** @type {ReturnType<typeof showParts> | undefined} */
  let parts;

  /** Reads the user's rights, and shows the parts again if the rights have changed. */
  function start() {
    starting.run(async signal => {
      const rights = await readRights(edits);
      signal.throwIfAborted();
      if (JSON.stringify(rights) !== parts?.rights) {
        parts?.stop();
        parts = showParts(content, rights, parts?.chosen() ?? "Keys");
      }
    });
  }

  return {
    element,
    start,
    stop() {
      starting.stop();
      parts?.stop();
      keys?.part.stop();
      keys = keys?.part.isChanged() ? keys : null;
    },
    update({member}) {
      if (keys?.part.element.isConnected) {
        keys.part.update(member.revision);
      }
    },
    recovered: () => retryReads(element),
  };
}

// The part "Users and roles" of the data view. Root sees and changes all of them; other users see their own.
import {call, change} from "./api.js";
import {unescaped, visible} from "./data-bytes.js";
import {alertLine, attempt, button, escapesNote, field, form, input, keyName, keyText, reader} from "./data-controls.js";
import {allKeys, fromJson, noEnd, onlyKey, prefixed, toJson} from "./data-ranges.js";
import {permissionsOf, rolesOf} from "./data-rights.js";
import {fill, h, table} from "./dom.js";

/** @import {Permission, Rights} from "./data-rights.js" */

const namesAtOnce = 100;
const verbs = {READ: "read", WRITE: "write", READWRITE: "read and write"};

/** @param {Permission} permission */
function permissionItem(permission) {
  const {from, to} = fromJson(permission);
  return h("li", null, `${verbs[permission.permType ?? "READ"] ?? "not use"} `, from === allKeys.from && to === noEnd ? "all keys"
    : to === onlyKey(from).to ? keyText(from)
      : to === prefixed(from).to ? ["keys with the prefix ", keyText(from)]
        : ["keys from ", keyText(from), to === noEnd ? " on" : [" up to ", keyText(to)]]);
}

/** @param {Rights} rights */
export function usersPart(rights) {
  const list = h("div"), listing = reader(), problem = alertLine(), edits = rights.edits && rights.isRoot;
  let shown = namesAtOnce;

  const load = () => listing.run(signal => read(signal).catch(error => {
    if (!signal.aborted) { // The old rows may be wrong.
      fill(list);
    }
    throw error;
  }));

  /** @param {AbortSignal} signal */
  async function read(signal) {
    const {enabled} = await call("auth/status");
    /** @type {string[]} */
    const users = rights.isRoot ? (await call("auth/user/list")).users ?? [] : [rights.user];
    /** @type {string[]} */
    const roles = rights.isRoot ? (await call("auth/role/list")).roles ?? [] : rights.roles;
    const userRows = await Promise.all(users.slice(0, shown).map(userRow)), roleRows = await Promise.all(roles.slice(0, shown).map(roleRow));
    signal.throwIfAborted();
    const actions = edits ? ["Actions"] : [];
    fill(list, h("p", null, !enabled ? "Authentication is disabled: every client has full access."
      : rights.isRoot ? "Authentication and RBAC are enabled." : "You need the root role to see other users."),
    users.length > 0 && table("Users", ["User", "Roles", ...actions], userRows),
    roles.length > 0 && table("Roles", ["Role", "Permissions", ...actions], roleRows),
    Math.max(users.length, roles.length) > shown && button("More", () => {
      shown += namesAtOnce;
      load();
    }));
  }

  /** @param {string} name */
  async function userRow(name) {
    return [visible(name), visible((await rolesOf(name)).join(", ")) || "none",
      ...deletion(`Delete the user ${visible(name)}?`, "auth/user/delete", {name})];
  }

  /** @param {string} role */
  async function roleRow(role) {
    const all = role === "root" ? null : await permissionsOf(role);
    return [visible(role), !all ? "everything" : all.length > 0 ? h("ul", null, all.map(permissionItem)) : "nothing",
      ...deletion(`Delete the role ${visible(role)}? This revokes it from all users.`, "auth/role/delete", {role})];
  }

  /**
   * @param {string} question
   * @param {string} method
   * @param {object} request
   */
  function deletion(question, method, request) {
    return edits ? [button("Delete", () => confirm(question) && attempt(problem, () => apply(method, request)))] : [];
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {HTMLInputElement[]} used the fields to empty afterwards
   */
  async function apply(method, request, ...used) {
    await change(method, request).finally(() => void load()); // A change that failed may have happened.
    used.forEach(one => one.value = "");
  }

  function grantForm() {
    const role = input({required: true}), prefix = input({class: "key"});
    const type = h("select", null, Object.entries(verbs).map(([value, text]) => h("option", {value}, text)));
    const grant = form("Grant permission", async () => {
      const name = role.value, start = unescaped(prefix.value), range = toJson(prefixed(start));
      // A role has one permission for a range, so a new one replaces the old one.
      const old = (await permissionsOf(name)).find(one => one.key === range.key && one.range_end === range.range_end);
      const keys = start ? `the keys with the prefix ${keyName(start)}` : "all keys", verb = type.selectedOptions[0].text;
      if (old ? confirm(`The role ${name} may ${verbs[old.permType ?? "READ"] ?? "not use"} ${keys}. Replace that with "${verb}"?`)
        : start || confirm(`Let the role ${name} ${verb} all keys?`)) {
        await apply("auth/role/grant", {name, perm: {permType: type.value, ...range}}, role, prefix);
      }
    }, field("Role", role), field("Key prefix", prefix), field("Access", type));
    grant.append(escapesNote(prefix));
    return grant;
  }

  function forms() {
    const [newUser, newRole, user, role] = Array.from({length: 4}, () => input({required: true}));
    const password = input({type: "password", required: true, autocomplete: "new-password"});
    return [
      form("Add a user", () => apply("auth/user/add", {name: newUser.value, password: password.value}, newUser, password),
        field("Name", newUser), field("Password", password)),
      form("Add a role", () => apply("auth/role/add", {name: newRole.value}, newRole), field("Name", newRole)),
      form("Grant a role", () => apply("auth/user/grant", {user: user.value, role: role.value}, user, role), field("User", user), field("Role", role)),
      grantForm()];
  }

  return {element: h("section", {class: "panel"}, problem, listing.element, list, edits && forms()), load, stop: listing.stop};
}

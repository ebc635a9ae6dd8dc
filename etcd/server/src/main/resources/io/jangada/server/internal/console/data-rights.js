// What the user may do. The page uses this only to ask for the right keys: the member checks each request itself.
import {Refused, ask, call} from "./api.js";
import {allKeys, fromJson, merged, within} from "./data-ranges.js";

/** @import {Range} from "./data-ranges.js" */

/** @typedef {{permType?: "READ" | "WRITE" | "READWRITE", key?: string, range_end?: string}} Permission */

/**
 * @typedef {object} Rights
 * @property {string} user empty if the cluster has no users in force
 * @property {string[]} roles
 * @property {boolean} isRoot whether the user may do everything
 * @property {boolean} edits whether the console may change anything
 * @property {Range[]} readable
 * @property {Range[]} writable what the page offers to change; that needs the right to read, to compare revisions
 */

/**
 * @param {string} role
 * @returns {Promise<Permission[]>}
 */
export async function permissionsOf(role) {
  return (await call("auth/role/get", {role})).perm ?? [];
}

/**
 * A certificate may have a name that no user has. That name has no roles.
 * @param {string} name
 * @returns {Promise<string[]>}
 */
export async function rolesOf(name) {
  try {
    return (await call("auth/user/get", {name})).roles ?? [];
  } catch (error) {
    if (error instanceof Refused && error.message === "user name not found") {
      return [];
    }
    throw error;
  }
}

/**
 * @param {boolean} edits
 * @returns {Promise<Rights>}
 */
export async function readRights(edits) {
  const {name: user} = await ask("user");
  const roles = user ? await rolesOf(user) : [];
  if (!user || roles.includes("root")) {
    return {user, roles, isRoot: true, edits, readable: [allKeys], writable: edits ? [allKeys] : []};
  }
  const all = (await Promise.all(roles.map(permissionsOf))).flat();
  /** @param {string} type READ or WRITE */
  const ranges = type => merged(all.filter(({permType = "READ"}) => permType === type || permType === "READWRITE").map(fromJson));
  const readable = ranges("READ");
  return {user, roles, isRoot: false, edits, readable, writable: edits ? ranges("WRITE").flatMap(range => within(readable, range)) : []};
}

// Reads and writes keys. Each read has a limit of keys and of bytes, and each write names the revision that the user has seen.
import {Refused, callWithin, change, reason} from "./api.js";
import {keysAfter, noEnd, prefixed, toJson, within} from "./data-ranges.js";

/** @import {Bytes} from "./data-bytes.js" */
/** @import {Range} from "./data-ranges.js" */

/**
 * A key with its value. The numbers have 64 bits, so they stay text. Without a lease, `lease` is "0".
 * @typedef {{key: Bytes, value: Bytes, created: string, revision: string, version: string, lease: string}} KeyValue
 */

/**
 * How a write ended, and the key as it is after that; null if it does not exist.
 * @typedef {{isDone: boolean, now: KeyValue | null}} Outcome
 */

/** The number of keys in the first request of a scan. */
export const firstKeys = 100;
const revisionMax = 2n ** 63n - 1n;
const pageKeysMax = 5000;
const pageBytesMax = 2 << 20;

/**
 * @param {Record<string, string | undefined>} json
 * @returns {KeyValue}
 */
export function keyValue(json) {
  return {key: atob(json.key ?? ""), value: atob(json.value ?? ""), created: json.create_revision ?? "0",
    revision: json.mod_revision ?? "0", version: json.version ?? "0", lease: json.lease ?? "0"};
}

/** @param {{kvs?: Record<string, string>[]}} answer */
const only = answer => answer.kvs?.[0] ? keyValue(answer.kvs[0]) : null;

/** @param {KeyValue[]} all */
export const bytesOf = all => all.reduce((sum, one) => sum + one.key.length + one.value.length, 0);

/**
 * Sends a range request. A standby refuses linearizable reads, so there it asks for the member's own copy.
 * @param {object} request
 * @param {number} [bytesMax]
 */
function readRange(request, bytesMax = Infinity) {
  return callWithin("kv/range", request, bytesMax).catch(error => {
    if (!/refuses linearizable reads|a switch to another cluster/.test(reason(error))) {
      throw error;
    }
    return callWithin("kv/range", {...request, serializable: true}, bytesMax);
  });
}

/**
 * The key at `revision`, or now; null if it does not exist then.
 * @param {Bytes} key
 */
export async function read(key, revision = "0") {
  if (BigInt(revision) > revisionMax) {
    throw new Refused("required revision is a future revision", 400);
  }
  return only(await readRange({key: btoa(key), revision}));
}

/**
 * The revisions of the store, and of the last change of `key`. The latter is "0" if the key does not exist.
 * @param {Bytes} key
 */
export async function revisions(key) {
  const answer = await readRange({key: btoa(key), limit: 1, keys_only: true});
  return {ofStore: Number(answer.header.revision), ofKey: only(answer)?.revision ?? "0"};
}

/** @param {Range[]} ranges */
export async function count(ranges) {
  let sum = 0;
  for (const range of ranges) {
    sum += Number((await readRange({...toJson(range), count_only: true})).count ?? 0);
  }
  return sum;
}

/**
 * The first keys of `range`: `limit` of them, or fewer if they are large. The API limits only the number of keys. So the page breaks off
 * an answer that grows too long, and asks for fewer.
 * @param {Range} range
 * @param {number} limit
 * @param {"keys" | "values"} content
 * @returns {Promise<{found: KeyValue[], hasMore: boolean}>}
 */
async function readPage(range, limit, content) {
  const answer = await readRange({...toJson(range), limit, keys_only: content === "keys"}, limit > 1 ? pageBytesMax : Infinity);
  return answer ? {found: (answer.kvs ?? []).map(keyValue), hasMore: answer.more === true} : readPage(range, Math.ceil(limit / 10), content);
}

/**
 * Reads `ranges` page by page, for as long as the caller asks. Each page shows the keys of its own moment: a fixed revision could be
 * compacted in the meantime.
 * @param {Range[]} ranges
 * @param {"keys" | "values"} content
 * @param {AbortSignal} signal
 */
export async function* scan(ranges, content, signal) {
  let rest = ranges, limit = firstKeys;
  while (rest.length > 0) {
    const {found, hasMore} = await readPage(rest[0], limit, content);
    signal.throwIfAborted();
    rest = hasMore ? within(rest, keysAfter(found[found.length - 1].key)) : rest.slice(1);
    if (hasMore) {
      limit = Math.min(pageKeysMax, found.length * (bytesOf(found) < pageBytesMax / 8 ? 2 : 1));
    }
    yield {found, isLast: rest.length === 0};
  }
}

/**
 * The keys and folders directly below `prefix`, in order. A folder is a prefix that ends with a slash. The walk jumps over the keys in it.
 * @param {Range[]} readable
 * @param {Bytes} prefix
 * @param {AbortSignal} signal
 */
export async function* children(readable, prefix, signal) {
  let rest = within(readable, prefixed(prefix));
  while (rest.length > 0) {
    const {found, hasMore} = await readPage(rest[0], firstKeys, "keys");
    signal.throwIfAborted();
    rest = hasMore ? within(rest, keysAfter(found[found.length - 1].key)) : rest.slice(1);
    let folder = "";
    for (const {key} of found) {
      const slash = key.indexOf("/", prefix.length);
      if (slash < 0) {
        yield {path: key, isFolder: false};
      } else if (key.slice(0, slash + 1) !== folder) {
        folder = key.slice(0, slash + 1);
        rest = within(rest, {from: prefixed(folder).to, to: noEnd});
        yield {path: folder, isFolder: true};
      }
    }
  }
}

/**
 * Stores `value` if the key is still as `seen`; with null, only if it does not exist. The key keeps its lease.
 * @param {Bytes} key
 * @param {Bytes} value
 * @param {KeyValue | null} seen
 */
export function write(key, value, seen) {
  return ifUnchanged(key, seen, {request_put: {key: btoa(key), value: btoa(value), ignore_lease: seen !== null}});
}

/**
 * Deletes the key if it is still as `seen`.
 * @param {Bytes} key
 * @param {KeyValue | null} seen
 */
export function remove(key, seen) {
  return ifUnchanged(key, seen, {request_delete_range: {key: btoa(key)}});
}

/**
 * A key that does not exist has the revision 0 in a comparison.
 * @param {Bytes} key
 * @param {KeyValue | null} seen
 * @param {object} operation
 * @returns {Promise<Outcome>}
 */
async function ifUnchanged(key, seen, operation) {
  const get = {request_range: {key: btoa(key)}};
  const answer = await change("kv/txn", {
    compare: [{key: btoa(key), target: "MOD", result: "EQUAL", mod_revision: seen?.revision ?? "0"}],
    success: [operation, get],
    failure: [get],
  });
  return {isDone: answer.succeeded === true, now: only(answer.responses.at(-1).response_range)};
}

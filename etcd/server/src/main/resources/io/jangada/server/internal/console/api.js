// The member's answers. The token of a user lives in this module alone: not in the address, not in a cookie, not on disk.
import {plainWords} from "./errors.js";

/** The time limit of a question that the page repeats. The member waits less than a second for its peers. */
const briefMillis = 3000;
/** The time limit of any other question or call. The member itself gives up on a request after 7 s. */
const callMillis = 15_000;

let token = "";
let loginNeeded = () => {};

/**
 * Calls `action` whenever the member wants to know who asks.
 * @param {() => void} action
 */
export function whenLoginIsNeeded(action) {
  loginNeeded = action;
}

/** The member has answered with an error. */
export class Refused extends Error {
  /**
   * @param {string} message
   * @param {number} code the HTTP status
   */
  constructor(message, code) {
    super(message.replace(/^etcdserver: /, ""));
    this.code = code;
  }
}

/**
 * The text of anything that was thrown, in plain words.
 * @param {unknown} error
 */
export function reason(error) {
  return error instanceof Refused ? plainWords(error.message) : error instanceof Error ? error.message : String(error);
}

/**
 * Each browser has its own words for a connection that fails, and for JSON that breaks off.
 * @param {unknown} error
 */
const ofConnection = error => error instanceof TypeError || error instanceof SyntaxError ? new Error("the connection to the member failed") : error;

/**
 * Runs `work`, and ends it after `millis`.
 * @template T
 * @param {number} millis
 * @param {(signal: AbortSignal) => Promise<T>} work
 */
async function within(millis, work) {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(new Error(`the member did not respond within ${millis / 1000} s`)), millis);
  try {
    return await work(limit.signal);
  } catch (error) {
    throw limit.signal.aborted ? limit.signal.reason : ofConnection(error);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * @param {string} path
 * @param {{method?: string, body?: string, headers?: Record<string, string>, signal: AbortSignal}} options
 */
async function answer(path, options) {
  const sentToken = token, headers = {...options.headers, ...(token ? {authorization: token} : {})};
  // Without credentials, the browser would send no client certificate.
  const response = await fetch(path, {...options, headers, cache: "no-store", credentials: "same-origin"});
  if (!response.ok) {
    const error = await response.json().catch(() => ({}));
    const message = error.message ?? error.error?.message ?? `the member, or a proxy, responded with the HTTP status ${response.status}`;
    if (sentToken === token && (response.status === 401 || message.includes("user name is empty"))) {
      token = "";
      loginNeeded();
    }
    throw new Refused(message, response.status);
  }
  return response;
}

/**
 * What the console's own part of the member says.
 * @param {string} question
 * @param {number} [millis]
 * @returns {Promise<any>}
 */
export function ask(question, millis = callMillis) {
  return within(millis, async signal => (await answer(`/console/api/${question}`, {signal})).json());
}

/**
 * The same for a question that the page repeats. It gives up early, so that the page can say that its figures are old.
 * @param {string} question
 */
export function askBriefly(question) {
  return ask(question, briefMillis);
}

/**
 * A method of the JSON API, by the path on which a client certificate names the user. If it ends without an answer, the member may still apply it.
 * @param {string} method
 * @param {object} [request]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<any>}
 */
export function call(method, request = {}, headers = {}) {
  return within(callMillis, async signal =>
    (await answer(`/console/v3/${method}`, {method: "POST", body: JSON.stringify(request), headers, signal})).json());
}

/**
 * The same for a method that changes something, and does no harm if it runs twice. A failure says whether the change may have happened.
 * @param {string} method
 * @param {object} request
 */
export function change(method, request) {
  return call(method, request).catch(error => {
    throw error instanceof Refused && error.code < 500 ? error
      : new Error(`The change may or may not have happened: ${reason(error)}. It is safe to retry.`);
  });
}

/**
 * Like `call`, but it breaks off an answer that is longer than `bytesMax`, and then returns null.
 * @param {string} method
 * @param {object} request
 * @param {number} bytesMax
 * @returns {Promise<any>}
 */
export function callWithin(method, request, bytesMax) {
  return within(callMillis, async signal => {
    const reader = (await answer(`/console/v3/${method}`, {method: "POST", body: JSON.stringify(request), signal})).body?.getReader();
    const decoder = new TextDecoder();
    let text = "";
    while (reader && text.length <= bytesMax) {
      const {done, value} = await reader.read();
      if (done) {
        return JSON.parse(text);
      }
      text += decoder.decode(value, {stream: true});
    }
    await reader?.cancel();
    return null;
  });
}

/**
 * A method that answers with a line for each message, until `signal` ends it. Only the start has a time limit.
 * @param {string} method
 * @param {object[]} requests
 * @param {(message: any) => void} each
 * @param {AbortSignal} signal
 */
export async function stream(method, requests, each, signal) {
  const body = requests.map(request => JSON.stringify(request)).join("\n");
  const response = await within(callMillis, limit =>
    answer(`/console/v3/${method}`, {method: "POST", body, signal: AbortSignal.any([signal, limit])}));
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  while (reader) {
    const {done, value} = await reader.read().catch(error => Promise.reject(ofConnection(error)));
    if (done) {
      return;
    }
    const lines = (rest + value).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines.filter(text => text)) {
      const message = JSON.parse(line);
      if (message.error) {
        throw new Refused(message.error.message ?? "the stream was closed", message.error.http_code);
      }
      each(message.result);
    }
  }
}

/**
 * @param {string} name
 * @param {string} password
 */
export async function login(name, password) {
  token = (await call("auth/authenticate", {name, password})).token;
}

/** Asks for a password although the member knows the user by a certificate. */
export function askForLogin() {
  loginNeeded();
}

export function logout() {
  token = "";
}

export function isLoggedIn() {
  return token !== "";
}

/**
 * The bytes of a text, as the JSON API has them.
 * @param {string} text
 */
export function encode(text) {
  let binary = "";
  for (const byte of new TextEncoder().encode(text)) {
    binary += String.fromCharCode(byte);
  }
  return btoa(binary);
}

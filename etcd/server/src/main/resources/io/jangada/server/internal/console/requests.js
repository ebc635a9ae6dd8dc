// Finds real requests and elections to follow: those that the member keeps, and new ones.
import {Refused, ask, askBriefly, call, encode, reason} from "./api.js";
import {requestText} from "./data-bytes.js";
import {fill, h} from "./dom.js";
import {time} from "./figures.js";
import {menu} from "./menu.js";

/** @import {Story} from "./story.js" */
/** @import {About, Answers, Trace} from "./types.js" */

/** @typedef {{recent: Trace[], slow: Trace[]}} Kept */

const listMillis = 3000;
const listedMax = 20;
/** The member traces the next write only if it comes within this time. */
const awaitMillis = 60_000;
const traced = {"grpc-metadata-jangada-trace": "true"};
const key = "console/hello";

/**
 * @param {About} about
 * @param {(story: Story, options?: {plays: boolean}) => void} open
 * @param {(text: string) => void} explain says what the page waits for, or what has failed
 */
export function requests(about, open, explain) {
  const list = h("div");
  let listed = "", nextList = 0;
  /** @type {{known: Set<string>, until: number, member: typeof own, user: string} | null} */
  let awaited = null;
  /** The member that the page asks. In the demo, it can change. */
  let own = {id: "", name: "this member", url: location.origin};
  /** Whether the trace that the user last requested starts playing when it arrives. */
  let plays = false;

  /** @type {(work: () => Promise<unknown>, options?: {plays: boolean}) => () => Promise<void>} */
  const trying = (work, options) => async () => {
    awaited = null;
    plays = options?.plays ?? false;
    try {
      await work();
    } catch (error) {
      explain(`Could not trace the request: ${reason(error)}.`);
    }
  };

  /** @param {Trace} trace */
  async function follow(trace) {
    const steps = await ask(`requests/${trace.id}`).catch(error => {
      throw error instanceof Refused && error.code === 404 ? new Error("the member no longer keeps its steps") : error;
    });
    open({title: `${trace.request}, ${time(trace.tookNanos / 1e9)}`, content: requestText(trace.content), error: trace.error, steps}, {plays});
  }

  /**
   * Sends a request, and follows it, even if it fails.
   * @param {string} method
   * @param {string} name of the request in its timeline
   * @param {object} request
   */
  async function send(method, name, request) {
    explain("Sending the request …");
    const known = ids(await ask("requests"));
    const failure = await call(method, request, traced).then(() => null, error => error);
    /** @type {Kept} */
    const {recent} = await ask("requests");
    const sent = recent.find(trace => !known.has(trace.id) && trace.request === name && trace.content.includes(key));
    if (!sent) {
      throw failure ?? new Error("the member recorded no trace");
    }
    await follow(sent);
  }

  /** @param {Kept} kept */
  function ids(kept) {
    return new Set(kept.recent.map(trace => trace.id));
  }

  async function awaitWrite() {
    const member = own, {name: user} = await ask("user");
    awaited = {known: ids(await ask("next-write")), until: Date.now() + awaitMillis, member, user};
    const login = user && ` --user=${/^[\w.@-]+$/.test(user) ? user : "NAME"}`; // The user pastes this into a shell.
    explain(`Waiting up to a minute for a client to write to ${member.name}. Try: etcdctl --endpoints=${member.url}${login} put greeting hello`);
  }

  async function followElection() {
    const {winner, term, steps} = await ask("election");
    if (steps) {
      open({title: `${winner} is elected for term ${term}`, term, steps});
    } else {
      explain("There is no election to show: no reachable member has a record of winning one.");
    }
  }

  /** @param {Kept} kept */
  function show({recent, slow}) {
    const all = [...recent, ...slow.filter(trace => !recent.some(same => same.begun === trace.begun))]
      .sort((one, other) => Date.parse(other.begun) - Date.parse(one.begun)).slice(0, listedMax);
    const shown = `[${all.map(trace => trace.id)}]`;
    if (shown !== listed) {
      listed = shown;
      fill(list, all.length === 0 ? h("p", null, "No slow or traced requests yet.") : h("ul", {class: "requests"}, all.map(trace =>
        h("li", null, h("button", {type: "button", onclick: trying(() => follow(trace))}, h("strong", null, trace.request),
          h("span", {class: "text"}, requestText(trace.content)), trace.error && h("span", {class: "text problem"}, trace.error),
          h("span", null, time(trace.tookNanos / 1e9)))))));
    }
  }

  /** @param {Answers} answers */
  async function update({member, cluster}) {
    own = {id: member.id, name: member.name, url: cluster.members.find(one => one.self)?.clientUrls[0] ?? location.origin};
    if (awaited && awaited.member.id !== own.id) {
      await trying(awaitWrite, {plays})();
    }
    if (!awaited && Date.now() < nextList) {
      return;
    }
    nextList = Date.now() + listMillis;
    /** @type {Kept | null} */
    const kept = await askBriefly("requests").catch(() => null); // The page says elsewhere that the member does not answer.
    if (!kept) {
      return;
    }
    show(kept);
    const known = awaited?.known;
    const write = known && kept.recent.find(trace => !known.has(trace.id) && trace.request !== "Range");
    if (write) {
      await trying(() => follow(write), {plays})();
    } else if (awaited && Date.now() > awaited.until) {
      explain(`No write was traced within a minute. It must go to ${own.url}${awaited.user && ", and only root sees the writes of other users"}.`);
      awaited = null;
    }
  }

  /** @type {(label: string, work: () => Promise<unknown>) => HTMLElement} */
  const button = (label, work) => h("button", {type: "button", onclick: trying(work)}, label);
  const sendPut = () => send("kv/put", "Put", {key: encode(key), value: encode(new Date().toISOString())});
  const mayWrite = about.demo || about.console === "on" && about.json;
  return {
    play: h("button", {type: "button", class: "main", onclick: trying(mayWrite ? sendPut : awaitWrite, {plays: true}),
      title: mayWrite ? `Writes the key ${key}, and plays the recorded steps` : "Waits for a client's write, and plays the recorded steps"},
    mayWrite ? "Play a put" : "Play the next write"),
    menu: menu("Trace", 420, button("The next write", awaitWrite),
      about.json && button("A read", () => send("kv/range", "Range", {key: encode(key)})),
      button("The last election", followElection), h("h2", null, "Slow and traced requests"), list).element,
    update,
  };
}

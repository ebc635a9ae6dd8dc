// The third view: keys, leases, users and roles, by the JSON API. Edits only where the member's flag allows them.
import {call, decode, encode, prefixed, stream} from "./api.js";
import {facts, fill, h, say, table} from "./dom.js";
import {number, size} from "./figures.js";

const pageSize = 50;
const historyMax = 20;
const eventsMax = 100;

/** Runs `action`, and shows in `problem` why it failed. */
async function attempt(problem, action) {
  say(problem, "");
  try {
    await action();
  } catch (error) {
    if (error.name !== "AbortError") {
      say(problem, error.message);
    }
  }
}

const button = (label, onclick, className) => h("button", {type: "button", class: className, onclick}, label);
const alertLine = () => h("p", {class: "problem", role: "alert"});
/** Whether saving what the page shows of a value would store the same bytes. */
const isText = (value = "") => encode(decode(value)) === value;
const keyText = key => h("span", {class: "key"}, decode(key));

function form(label, submit, ...fields) {
  const problem = alertLine();
  return h("form", {class: "row", "aria-label": label, onsubmit: event => {
    event.preventDefault();
    attempt(problem, () => submit(Object.fromEntries(new FormData(event.target)), event.target));
  }}, fields, h("button", {class: "main"}, label), problem);
}

const field = (label, name, more) => h("label", null, label, h("input", {name, autocomplete: "off", autocapitalize: "none", spellcheck: "false", ...more}));

function keys(edits) {
  const list = h("div"), detail = h("div"), problem = alertLine(), live = h("div");
  let prefix = "", watch = null;

  async function load(from, above = []) {
    const range = prefixed(prefix);
    const answer = await call("kv/range", {...range, key: from ?? range.key, limit: String(pageSize), keys_only: true});
    const all = [...above, ...(answer.kvs ?? [])];
    const next = answer.more ? btoa(`${atob(all.at(-1).key)}\0`) : null;
    fill(list, all.length === 0 ? h("p", null, prefix ? "No key begins like this." : "There are no keys.")
      : table(`${number(above.length + Number(answer.count))} ${prefix ? "keys begin like this" : "keys"}`, ["Key", "Changed at revision", "Versions"], all.map(one =>
        [h("button", {type: "button", class: "link", onclick: () => attempt(problem, () => open(one.key))}, keyText(one.key)),
          one.mod_revision, one.version])),
    next && button("More", () => attempt(problem, () => load(next, all))));
  }

  async function open(key) {
    const {kvs, header} = await call("kv/range", {key});
    const one = kvs?.[0];
    const past = h("div"), trouble = alertLine();
    fill(detail, h("section", {class: "panel", "aria-label": "A key"}, h("h2", {tabindex: "-1"}, keyText(key)),
      one ? [h("pre", null, decode(one.value) || "(empty)"),
        facts([["Created at revision", one.create_revision], ["Changed at revision", one.mod_revision], ["Versions", one.version],
          ["Size", size(atob(one.value ?? "").length)], Number(one.lease ?? 0) !== 0 && ["Lease", hex(one.lease)]])]
        : h("p", null, `There is no such key at revision ${header.revision}.`),
      h("div", {class: "buttons"}, one && button("History", () => attempt(trouble, () => history(one, past))),
        button("Close", () => fill(detail))),
      trouble, past,
      edits && h("form", {class: "edit", onsubmit: event => {
        event.preventDefault();
        attempt(trouble, async () => {
          await call("kv/put", {key, value: encode(event.target.elements.value.value), ...(one ? {ignore_lease: true} : {})});
          await open(key);
          await load();
        });
      }}, h("label", null, "New value", h("textarea", {name: "value", rows: "3"}, one && isText(one.value) ? decode(one.value) : "")),
      h("div", {class: "buttons"}, h("button", {class: "main"}, "Save"), one && button("Delete the key", () => attempt(trouble, async () => {
        if (confirm(`Delete ${decode(key)}?`)) {
          await call("kv/deleterange", {key});
          fill(detail);
          await load();
        }
      }))))));
    detail.querySelector("h2").focus();
  }

  // Each version by reading just before the one that followed it.
  async function history(newest, past) {
    const versions = [newest];
    let end = "The key was created then.";
    try {
      while (Number(versions.at(-1).version) > 1) {
        if (versions.length === historyMax) {
          end = "There are older versions.";
          break;
        }
        const {kvs} = await call("kv/range", {key: newest.key, revision: String(BigInt(versions.at(-1).mod_revision) - 1n)});
        if (!kvs) {
          break;
        }
        versions.push(kvs[0]);
      }
    } catch (error) {
      end = error.message.includes("compacted") ? "Older versions were compacted." : error.message;
    }
    fill(past, table("History, newest first", ["Revision", "Value"],
      versions.map(one => [one.mod_revision, h("pre", null, decode(one.value))])), h("p", {class: "quiet"}, end));
  }

  function follow() {
    const events = h("ol", {class: "events", "aria-live": "polite"});
    const count = h("p", {class: "quiet"}, "Nothing yet.");
    let seen = 0;
    watch?.abort();
    const own = watch = new AbortController();
    fill(live, h("section", {class: "panel"}, h("h2", null, "Live changes", prefix ? [" of ", h("span", {class: "key"}, prefix), "…"] : ""), count, events,
      h("div", {class: "buttons"}, button("Stop", () => {
        own.abort();
        fill(live);
      }))));
    attempt(count, () => stream("watch", {create_request: prefixed(prefix)}, message => {
      for (const event of message.events ?? []) {
        seen++;
        events.prepend(h("li", null, h("span", null, `revision ${event.kv.mod_revision}`), h("span", null, keyText(event.kv.key),
          event.type === "DELETE" ? " was deleted" : [" = ", h("span", {class: "key"}, decode(event.kv.value).slice(0, 200))])));
        if (events.childElementCount > eventsMax) {
          events.lastChild.remove();
        }
        say(count, `${number(seen)} changes`);
      }
    }, own.signal));
  }

  const search = h("form", {class: "row", role: "search", onsubmit: event => {
    event.preventDefault();
    prefix = event.target.elements.prefix.value;
    attempt(problem, () => load());
  }}, field("Keys that begin with", "prefix", {type: "search"}), h("button", {class: "main"}, "Show"), button("Watch", () => {
    prefix = search.elements.prefix.value;
    follow();
  }));
  return {
    element: h("div", null, search, problem, live, detail, h("section", {class: "panel"}, list),
      edits && h("section", {class: "panel"}, h("h2", null, "Add a key"), form("Put", async ({key, value}) => {
        await call("kv/put", {key: encode(key), value: encode(value)});
        await load();
      }, field("Key", "key", {required: true}), field("Value", "value")))),
    load: () => attempt(problem, () => load()),
    stop: () => watch?.abort(),
  };
}

const hex = id => BigInt.asUintN(64, BigInt(id)).toString(16);

function leases(edits) {
  const list = h("div"), problem = alertLine();
  async function load() {
    const all = (await call("lease/leases")).leases ?? [];
    const known = await Promise.all(all.slice(0, pageSize).map(({ID}) => call("lease/timetolive", {ID, keys: true})));
    fill(list, all.length === 0 ? h("p", null, "There are no leases.")
      : table(all.length > pageSize ? `The first ${pageSize} of ${number(all.length)} leases` : "Leases", ["Lease", "Left", "Keys", edits && "Change"].filter(head => head),
        known.map(one => [h("span", {class: "key"}, hex(one.ID)), `${one.TTL ?? 0} s of ${one.grantedTTL ?? 0} s`,
          one.keys ? h("ul", null, one.keys.map(key => h("li", null, keyText(key)))) : "none",
          ...(edits ? [button("Revoke", () => attempt(problem, async () => {
            if (confirm(`Revoke the lease ${hex(one.ID)}, and delete its keys?`)) {
              await call("lease/revoke", {ID: one.ID});
              await load();
            }
          }))] : [])])));
  }
  return {element: h("section", {class: "panel"}, problem, list, h("div", {class: "buttons"}, button("Refresh", () => attempt(problem, load)))),
    load: () => attempt(problem, load)};
}

function permission({permType = "READ", key = "", range_end: end = ""}) {
  const isAll = atob(key) === "\0" && atob(end) === "\0";
  const isPrefix = end !== "" && key !== "" && end === prefixed(decode(key)).range_end;
  return h("li", null, `${{READ: "read", WRITE: "write", READWRITE: "read and write"}[permType] ?? permType} `,
    isAll ? "all keys" : [keyText(key), isPrefix ? " and all that begin so" : end ? [" to ", atob(end) === "\0" ? "the last key" : keyText(end)] : ""]);
}

function users(edits) {
  const list = h("div"), problem = alertLine();
  async function load() {
    const {enabled} = await call("auth/status");
    const names = (await call("auth/user/list")).users ?? [];
    const roles = (await call("auth/role/list")).roles ?? [];
    const known = await Promise.all(names.map(async name => [name, (await call("auth/user/get", {name})).roles ?? []]));
    const granted = await Promise.all(roles.map(async role => [role, (await call("auth/role/get", {role})).perm ?? []]));
    const remove = (label, question, method, request) => edits ? [button(label, () => attempt(problem, async () => {
      if (confirm(question)) {
        await call(method, request);
        await load();
      }
    }))] : [];
    const heads = (...all) => edits ? [...all, "Change"] : all;
    fill(list, h("p", null, enabled ? "Requests need a user." : "Users are not in force: everybody may do everything."),
      names.length > 0 && table("Users", heads("User", "Roles"), known.map(([name, has]) =>
        [name, has.join(", ") || "none", ...remove("Delete", `Delete the user ${name}?`, "auth/user/delete", {name})])),
      roles.length > 0 && table("Roles", heads("Role", "May"), granted.map(([role, has]) =>
        [role, role === "root" ? "everything" : has.length > 0 ? h("ul", null, has.map(permission)) : "nothing",
          ...remove("Delete", `Delete the role ${role}?`, "auth/role/delete", {role})])));
  }
  const then = (method, request) => async (values, target) => {
    await call(method, request(values));
    target.reset();
    await load();
  };
  return {element: h("section", {class: "panel"}, problem, list, edits && [
    form("Add a user", then("auth/user/add", ({name, password}) => ({name, password})), field("Name", "name", {required: true}), field("Password", "password", {type: "password", required: true, autocomplete: "new-password"})),
    form("Add a role", then("auth/role/add", ({name}) => ({name})), field("Name", "name", {required: true})),
    form("Give a role", then("auth/user/grant", ({user, role}) => ({user, role})), field("User", "user", {required: true}), field("Role", "role", {required: true})),
    form("Allow keys", then("auth/role/grant", ({name, prefix, type}) => ({name, perm: {permType: type, ...prefixed(prefix)}})),
      field("Role", "name", {required: true}), field("Keys that begin with", "prefix"),
      h("label", null, "To", h("select", {name: "type"}, [["READ", "read"], ["WRITE", "write"], ["READWRITE", "read and write"]].map(([value, text]) => h("option", {value}, text)))))]),
  load: () => attempt(problem, load)};
}

export function dataView({about}) {
  const edits = about.console === "on";
  if (about.json === false) {
    return {element: h("div", null, h("h1", null, "Data"), h("p", null, "This member does not serve the JSON API, which this view needs (--enable-grpc-gateway).")), update() {}};
  }
  const parts = {Keys: keys(edits), Leases: leases(edits), "Users and roles": users(edits)};
  const place = h("div");
  const choice = h("div", {class: "buttons choice", role: "group", "aria-label": "What to show"});
  const show = name => {
    for (const one of choice.children) {
      one.setAttribute("aria-pressed", String(one.textContent === name));
    }
    fill(place, parts[name].element);
    parts[name].load();
  };
  choice.append(...Object.keys(parts).map(name => button(name, () => show(name))));
  return {
    element: h("div", null, h("h1", null, "Data"),
      h("p", {class: "lead"}, edits ? "You may change what your user may change." : "This console only reads."), choice, place),
    start: () => show("Keys"),
    stop: () => parts.Keys.stop(),
    update() {},
  };
}

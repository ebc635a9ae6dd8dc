// The picture of the system: boxes for its parts, a lane for each of the four flows, and dots for what moves on them.
import {fill, h, s, say} from "./dom.js";
import {perSecond, summary, time} from "./figures.js";

/** The four flows, in the words of ARCHITECTURE.md. `words` say what each box does on the way. */
export const flowsOf = [
  {id: "request", name: "Request", back: false, about: "A client asks, and the leader appends the command to its log.",
    words: {raftNode: "propose", Node: "hand in", raft: "append"}},
  {id: "applying", name: "Applying", back: true, about: "A majority has stored the entry: the state machine applies it, and the client has its answer.",
    words: {raftNode: "apply", Node: "ready", raft: "commit"}},
  {id: "sending", name: "Sending", back: true, about: "The leader copies new entries to the other members; followers send what they have stored.",
    words: {raftNode: "send", Node: "ready", raft: "copy"}},
  {id: "receiving", name: "Receiving", back: false, about: "Entries and acknowledgements of the other members arrive.",
    words: {raftNode: "take", Node: "step", raft: "follow"}},
];

const wide = {
  size: [1040, 560], gap: 408,
  lane: {request: 84, applying: 190, sending: 330, receiving: 424},
  boxes: {
    client: [196, 50, 150, 68], "state machine": [196, 156, 150, 68], network: [196, 290, 150, 174],
    raftNode: [470, 16, 150, 452], Node: [700, 16, 100, 452], raft: [880, 16, 144, 452],
    "log on disk": [470, 508, 150, 44],
  },
  stops: [346, 470, 620, 700, 800, 880, 952],
  peers: {from: [16, 290], to: [146, 464], gap: 14},
};

const narrow = {
  size: [360, 540], gap: 180,
  lane: {request: 34, applying: 120, sending: 206, receiving: 292},
  boxes: {
    client: [8, 84, 68, 56], "state machine": [94, 84, 70, 56], network: [182, 84, 170, 56],
    raftNode: [8, 226, 344, 72], Node: [8, 338, 344, 64], raft: [8, 442, 344, 72],
  },
  stops: [140, 226, 298, 338, 402, 442, 478],
  peers: {from: [182, 8], to: [352, 50], gap: 8},
};

const phone = matchMedia("(max-width: 700px)");
const calm = matchMedia("(prefers-reduced-motion: reduce)");
const crossing = 2.4;

/** A picture that calls `select` with the name of a box that is chosen. */
export function picture(select) {
  const element = h("div", {class: "picture"});
  let plan, labels, dots, chosen = "", peers = [], speed = 1, rates = {}, unit = 1, step = null, lastFrame = 0;
  const due = {};

  const at = (lane, along) => plan === wide ? [along, plan.lane[lane]] : [plan.lane[lane], along];

  function box(name, [x, y, width, height], title = name) {
    const isTall = plan === wide && height > 200;
    const middle = [x + width / 2, y + height / 2];
    const text = isTall ? [middle[0], y + 26] : plan === narrow && width > 200 ? [x + 12, y + 18] : [middle[0], middle[1] + 5];
    const words = title.split(" ");
    const broken = plan === narrow && words.length > 1 && width < 100;
    return s("g", {class: "box", role: "button", tabindex: "0", "data-box": name, "aria-pressed": String(name === chosen),
      "aria-label": `${title}: show what is inside`, onclick: () => choose(name),
      onkeydown: event => {
        if (event.key === "Enter" || event.key === " ") {
          event.preventDefault();
          choose(name);
        }
      }},
    s("rect", {x, y, width, height, rx: 10}),
    broken
      ? words.map((word, line) => s("text", {x: text[0], y: text[1] - 7 + 14 * line, "text-anchor": "middle", class: "title"}, word))
      : s("text", {x: text[0], y: text[1], "text-anchor": text[0] === x + 12 ? "start" : "middle", class: "title"}, title));
  }

  function arrow(points, className = "lane") {
    return s("polyline", {points: points.map(point => point.join(",")).join(" "), class: className, "marker-end": "url(#tip)"});
  }

  function lane(flow) {
    const stops = plan.stops;
    const spans = [[stops[0], stops[1]], [stops[2], stops[3]], [stops[4], stops[5]]];
    return spans.map(([from, to]) => arrow(flow.back
      ? [at(flow.id, to - 2), at(flow.id, from + 7)]
      : [at(flow.id, from + 2), at(flow.id, to - 7)], `lane ${flow.id}`));
  }

  function words(flow) {
    return Object.entries(flow.words).map(([name, word]) => {
      const [x, y, width, height] = plan.boxes[name];
      return plan === wide
        ? s("text", {x: x + width / 2, y: plan.lane[flow.id] - 12, "text-anchor": "middle", class: "word"}, word)
        : s("text", {x: plan.lane[flow.id] + 8, y: y + height - 16, class: "word"}, word);
    });
  }

  function label(flow) {
    const [x, y] = at(flow.id, plan.gap);
    const text = (dx, dy, className, anchor) => s("text", {x: x + dx, y: y + dy, "text-anchor": anchor, class: className});
    const parts = plan === wide
      ? [text(0, -26, "flow", "middle"), text(0, -9, "rate", "middle"), text(0, 20, "detail", "middle")]
      : [text(7, -14, "flow", "start"), text(7, 1, "rate", "start"), text(7, 15, "detail", "start")];
    parts[0].textContent = flow.name;
    labels[flow.id] = parts;
    return parts;
  }

  function others() {
    const {from, to, gap} = plan.peers;
    const shown = peers.slice(0, 4);
    const isWide = plan === wide;
    if (shown.length === 0) {
      const [x, y] = isWide ? [81, 380] : [267, 34];
      return [s("text", {x, y, class: "word", "text-anchor": "middle"}, "no other members")];
    }
    const length = isWide ? to[1] - from[1] : to[0] - from[0];
    const each = (length - gap * (shown.length - 1)) / shown.length;
    return shown.map((peer, place) => {
      const start = (isWide ? from[1] : from[0]) + place * (each + gap);
      const frame = isWide ? [from[0], start, to[0] - from[0], each] : [start, from[1], each, to[1] - from[1]];
      const [x, y, width, height] = frame;
      const middle = [x + width / 2, y + height / 2];
      const name = peer.name.length > 14 ? `${peer.name.slice(0, 13)}…` : peer.name;
      const trip = s("text", {x: middle[0], y: middle[1] + 16, "text-anchor": "middle", class: "detail"});
      labels[`peer ${peer.id}`] = [trip];
      return [
        s("line", {class: "lane both", "marker-start": "url(#tip)", "marker-end": "url(#tip)",
          ...(isWide ? {x1: x + width + 8, y1: middle[1], x2: 188, y2: middle[1]} : {x1: middle[0], y1: y + height + 8, x2: middle[0], y2: 76})}),
        s("g", {class: "peer"}, s("rect", {x, y, width, height, rx: 10}),
          s("text", {x: middle[0], y: middle[1], "text-anchor": "middle", class: "title"}, name), trip)];
    });
  }

  function draw() {
    plan = phone.matches ? narrow : wide;
    labels = {};
    const isWide = plan === wide;
    const answer = isWide ? [[271, 154], [271, 126]] : [[92, 112], [84, 112]];
    dots = s("g", {class: "dots", "aria-hidden": "true"});
    const drawn = s("svg", {viewBox: `0 0 ${plan.size.join(" ")}`, role: "group", "aria-label": "The parts of this member, and what flows between them"},
      s("defs", null, s("marker", {id: "tip", viewBox: "0 0 8 8", refX: 4, refY: 4, markerWidth: 7, markerHeight: 7, orient: "auto-start-reverse"},
        s("path", {d: "M0 0 8 4 0 8z"}))),
      flowsOf.map(lane),
      arrow(answer, "lane applying"),
      isWide ? [s("text", {x: 280, y: 145, class: "word"}, "answer"), arrow([[545, 470], [545, 499]]),
        labels.disk = s("text", {x: 632, y: 535, class: "detail"})] : null,
      Object.entries(plan.boxes).map(([name, frame]) => box(name, frame)),
      flowsOf.map(words), flowsOf.map(label), others(), dots);
    fill(element, drawn);
    mark();
  }

  function choose(name) {
    chosen = chosen === name ? "" : name;
    mark();
    select(chosen);
  }

  function mark() {
    for (const one of element.querySelectorAll("[data-box]")) {
      one.setAttribute("aria-pressed", String(one.dataset.box === chosen));
      one.classList.toggle("here", step?.box === one.dataset.box);
    }
    for (const one of element.querySelectorAll("polyline.lane")) {
      one.classList.toggle("here", step !== null && one.classList.contains(step.flow));
    }
  }

  function path(flow) {
    const end = plan.stops.at(-1);
    const whole = [at(flow.id, plan.stops[0]), at(flow.id, end)];
    return flow.back ? whole.reverse() : whole;
  }

  // A dot is one message, or ten, or a hundred: so many that the eye can follow them.
  function frame(now) {
    if (!element.isConnected) {
      return;
    }
    requestAnimationFrame(frame);
    const seconds = Math.min(0.1, (now - lastFrame) / 1000) * speed;
    lastFrame = now;
    if (calm.matches || step) {
      fill(dots);
      return;
    }
    for (const dot of [...dots.children]) {
      dot.done += seconds / crossing;
      if (dot.done >= 1) {
        dot.remove();
      } else {
        const [[x1, y1], [x2, y2]] = dot.path;
        dot.setAttribute("cx", x1 + (x2 - x1) * dot.done);
        dot.setAttribute("cy", y1 + (y2 - y1) * dot.done);
      }
    }
    for (const flow of flowsOf) {
      due[flow.id] = (due[flow.id] ?? 0) + seconds * (rates[flow.id] ?? 0) / unit;
      if (due[flow.id] >= 1) {
        due[flow.id] %= 1;
        const dot = s("circle", {r: plan === wide ? 5 : 4, cx: -9, cy: -9});
        dot.path = path(flow);
        dot.done = 0;
        dots.append(dot);
      }
    }
  }

  let last = null;
  phone.addEventListener("change", () => {
    if (element.isConnected) {
      draw();
      if (last) {
        drawing.update(...last);
      }
    }
  });
  draw();
  const drawing = {
    element,
    /** Begins to move; to be called when the element is on the page. */
    start: () => requestAnimationFrame(frame),
    setSpeed: factor => speed = factor,
    /** How many messages a dot is. */
    unit: () => unit,
    /** Marks a box and a flow, `{box, flow}`; null for none. */
    show(place) {
      step = place;
      mark();
    },
    /** Shows the figures of a member; `named` are the others with their names. */
    update(of, named) {
      last = [of, named];
      if (named.map(one => one.id + one.name).join() !== peers.map(one => one.id + one.name).join()) {
        peers = named;
        const focused = document.activeElement?.dataset?.box;
        draw();
        element.querySelector(`[data-box="${focused}"]`)?.focus();
      }
      rates = {request: of.writeRate + of.readRate, applying: of.applyRate, sending: of.sentRate, receiving: of.receivedRate};
      const most = Math.max(...Object.values(rates));
      unit = 10 ** Math.max(0, Math.ceil(Math.log10(most / 12)));
      const details = summary(of);
      for (const flow of flowsOf) {
        const [, rate, detail] = labels[flow.id];
        say(rate, perSecond(rates[flow.id]));
        say(detail, plan === wide ? `${details[flow.id].time} · ${details[flow.id].waiting} wait` : details[flow.id].time);
      }
      if (plan === wide) {
        say(labels.disk, `${perSecond(of.forceRate)} forced, ${time(details.disk)} each`);
      }
      for (const peer of of.peers) {
        const known = labels[`peer ${peer.id}`];
        if (known) {
          say(known[0], peer.connected ? time(details.trips[peer.id]) : "away");
          known[0].parentNode.classList.toggle("away", !peer.connected);
        }
      }
    },
  };
  return drawing;
}

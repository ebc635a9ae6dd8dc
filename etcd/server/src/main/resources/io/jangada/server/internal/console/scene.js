// What the overview and the flow view share: the heading with its buttons, the player, and the member cards.
import {demoControls} from "./demo.js";
import {h, say} from "./dom.js";
import {leaderOf} from "./members.js";
import {requests} from "./requests.js";
import {roster} from "./roster.js";
import {stepper} from "./story.js";

/** @import {Seen} from "./members.js" */
/** @import {Moment} from "./story.js" */
/** @import {About, Answers} from "./types.js" */

/**
 * @typedef {object} Drawing
 * @property {string} title
 * @property {string} hint the caption while nothing else needs explaining
 * @property {(members: Seen[], moment: Moment | null) => void} draw shows live data, or the recorded step `moment`
 * @property {(moment: Moment | null) => void} [moved] runs before `draw` when the player moves or closes
 */

/** @param {Seen[]} members */
function standing(members) {
  const leader = leaderOf(members);
  const silent = members.filter(one => !one.answers).map(one => one.name);
  return `${leader ? `${leader.name} is the leader in term ${leader.history[0].term}.` : "No leader is reachable."}${
    silent.length > 0 ? ` No response from ${silent.join(", ")}.` : ""}`;
}

/**
 * @param {About} about
 * @param {Drawing} drawing
 */
export function scene(about, {title, hint, draw, moved}) {
  /** @type {Seen[]} */
  let members = [];
  /** @type {Moment | null} */
  let moment = null;
  const sentence = h("p", {class: "lead"});
  const caption = h("p", {class: "caption", role: "status"}, hint);
  const player = stepper(moveTo, () => {
    explain(hint);
    traced.play.focus();
  });
  const traced = requests(about, player.open, explain);
  const demo = about.demo ? demoControls() : null;
  const cards = roster(name => demo?.of(name));

  /** @param {Moment | null} next */
  function moveTo(next) {
    moment = next;
    caption.hidden = moment !== null;
    moved?.(moment);
    redraw();
  }

  /** Closes the player, and shows `text` in its place. @param {string} text */
  function explain(text) {
    player.close();
    say(caption, text);
    moveTo(null);
  }

  function redraw() {
    if (members.length > 0) {
      say(sentence, `${moment ? "Now: " : ""}${standing(members)}`);
      cards.show(members, moment);
      draw(members, moment);
    }
  }

  return {
    heading: [h("div", {class: "heading"}, h("h1", null, title), sentence, h("div", {class: "actions"}, demo?.load, traced.menu, traced.play)), demo?.element],
    narration: h("div", {class: "narration"}, caption, player.element),
    cards: cards.element,
    explain,
    redraw,
    view: {
      tick: demo?.update,
      stop() {
        player.close();
        demo?.stop();
      },
      /** @param {Answers} answers */
      update(answers) {
        members = answers.members;
        redraw();
        traced.update(answers);
      },
    },
  };
}

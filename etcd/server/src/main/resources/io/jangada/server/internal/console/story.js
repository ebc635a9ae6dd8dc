// The player: shows the recorded steps of one request or election, on a timer or one click at a time.
import {fill, h, say} from "./dom.js";
import {time} from "./figures.js";
import {tell} from "./steps.js";

/** @import {Told} from "./steps.js" */
/** @import {Step} from "./types.js" */

/**
 * A request, or the election for `term`.
 * @typedef {{title: string, content?: string, error?: string, term?: number, steps: Step[]}} Story
 */

/** @typedef {{story: Story, at: number, told: Told}} Moment */

const stepMillis = 2500;

/** @param {Step} step */
const label = ({name}) => name === "forced" ? "fsync" : name;

/**
 * @param {(moment: Moment) => void} show marks a step in the picture
 * @param {() => void} closed
 */
export function stepper(show, closed) {
  const title = h("div", {class: "title"});
  const sentence = h("p", {class: "step", role: "status"});
  const back = h("button", {type: "button", onclick: () => go(at - 1)}, "Back");
  const next = h("button", {type: "button", class: "next", onclick: () => go(at + 1)}, "Next step");
  const play = h("button", {type: "button", class: "main play", onclick: () => go(next.disabled ? 0 : at, {plays: !isPlaying})});
  const track = h("div", {class: "track"});
  const element = h("section", {class: "story", hidden: true, "aria-label": "Step by step"}, title, sentence,
    h("div", {class: "buttons"}, play, back, next, h("button", {type: "button", onclick: closed}, "Close")), track);
  /** @type {Story} */
  let story = {title: "", steps: []};
  let at = 0, isPlaying = false, timer = 0;

  /**
   * @param {number} to
   * @param {{plays?: boolean}} [options] whether the next steps follow automatically
   */
  function go(to, {plays = false} = {}) {
    const {steps, error} = story;
    at = to;
    clearTimeout(timer);
    isPlaying = plays && at < steps.length - 1;
    if (isPlaying) {
      timer = setTimeout(() => go(at + 1, {plays}), stepMillis);
    }
    const step = steps[at];
    const told = tell(step, steps, error);
    fill(sentence, h("strong", null, `${at + 1} of ${steps.length}: ${label(step)}.`), ` ${told.text} `,
      step.nanos ? h("span", {class: "quiet"}, `After ${time(step.nanos / 1e9)}${step.thread && `, on thread ${step.thread.replace(/-[0-9a-f]{8,}$/, "")}`}.`) : null);
    sentence.dataset.member = step.member;
    back.disabled = at === 0;
    next.disabled = at === steps.length - 1;
    track.querySelectorAll("button").forEach(one => one.setAttribute("aria-current", String(one.dataset.at === String(at))));
    say(play, isPlaying ? "Pause" : next.disabled ? "Replay" : "Play");
    show({story, at, told});
  }

  /** A line for each member, with a dot for each of its steps. */
  function drawTrack() {
    const {steps, error} = story;
    fill(track, [...new Set(steps.map(step => step.member))].sort().map(member => h("div", null, h("span", {class: "text"}, member),
      steps.map((step, place) => step.member === member
        ? h("button", {type: "button", tabindex: -1, class: tell(step, steps, error).flow, "data-at": place,
          title: label(step), "aria-label": `Step ${place + 1}: ${label(step)}`, onclick: () => go(place)})
        : h("i")))));
  }

  return {
    element,
    /**
     * @param {Story} opened
     * @param {{plays?: boolean}} [options]
     */
    open(opened, options) {
      story = opened;
      fill(title, h("strong", null, story.title), story.content && h("code", {class: "text"}, story.content),
        story.error && h("span", {class: "problem"}, story.error));
      drawTrack();
      element.hidden = false;
      go(0, options);
      (isPlaying ? play : next).focus({preventScroll: true});
      element.scrollIntoView({block: "nearest"});
    },
    close() {
      clearTimeout(timer);
      element.hidden = true;
    },
  };
}

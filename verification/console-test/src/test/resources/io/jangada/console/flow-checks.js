// Runs in the Flow view, and returns the texts that are too small, cut off or covered.
pixelsMin => {
  const failed = new Set(), range = document.createRange();
  const texts = document.createTreeWalker(document.querySelector(".stage"), NodeFilter.SHOW_TEXT);
  const isWithin = (own, box) => own.left >= box.left - 1 && own.right <= box.right + 1 && own.top >= box.top - 1 && own.bottom <= box.bottom + 1;
  const overlap = (own, box) => own.left < box.right && own.right > box.left && own.top < box.bottom - 1 && own.bottom > box.top + 1;
  const parts = [...document.querySelectorAll(".box:not(.holds)")];
  while (texts.nextNode()) {
    const text = texts.currentNode, element = text.parentElement, ready = element.closest(".ready");
    range.selectNodeContents(text);
    const own = range.getBoundingClientRect(), name = `${element.closest("[data-box]")?.dataset.box ?? ""} "${text.data}"`;
    // The Readys that do not fit lie in a second column, out of sight. The newest one must fit.
    if (!text.data.trim() || !element.checkVisibility({visibilityProperty: true}) || ready?.offsetLeft > ready?.parentNode.offsetWidth) {
      continue;
    }
    const pixels = parseFloat(getComputedStyle(element).fontSize);
    if (pixels < pixelsMin) {
      failed.add(`${name} has ${pixels} px`);
    }
    for (let outer = element; outer; outer = outer.parentElement) {
      if (getComputedStyle(outer).overflow !== "visible" && !isWithin(own, outer.getBoundingClientRect())) {
        failed.add(`${name} is cut off`);
      }
    }
    if (parts.some(part => !part.contains(text) && overlap(own, part.getBoundingClientRect()))) {
      failed.add(`${name} is covered`);
    }
  }
  return [...failed];
}

// Runs in the console's page, and returns the checks of the data view's pure functions that fail.
async seed => {
  const {escaped, oneLine, plainNotation, requestText, unescaped} = await import("/console/data-bytes.js");
  const {difference} = await import("/console/data-diff.js");
  const {formatOf} = await import("/console/data-formats.js");
  const {differenceView, valueView} = await import("/console/data-value.js");
  const failed = [];
  const expect = (what, actual, wanted) => actual === wanted || failed.push(`${what}: ${JSON.stringify(actual)}, not ${JSON.stringify(wanted)}`);
  const random = bound => (seed = Math.imul(seed, 1664525) + 1013904223 >>> 0, (seed >>> 8) % bound);
  const some = (parts, countMax) => Array.from({length: random(countMax + 1)}, () => parts[random(parts.length)]);

  const area = document.createElement("textarea"), line = document.createElement("input");
  const through = (field, text) => Object.assign(field, {value: text}).value;
  const parts = ["a", "\\", "x", "41", "\r", "\n", "\r\n", "\t", "\0", "\xff", "\xc3", "\xc3\xa9", "\xef\xbb\xbf", "\xef\xbf\xbd", "\xed\xa0\x80",
    "\xe2\x80\xae", "\xf0\x9f\x98\x80", "\xc2\x85"];
  for (let round = 0; round < 3000; round++) {
    const bytes = some(parts, 6).join(""), plain = plainNotation(bytes);
    expect("escapes", unescaped(through(area, escaped(bytes))), bytes);
    expect("one line", unescaped(through(line, oneLine(bytes))), bytes);
    expect("plain text", plain?.read(through(area, plain.write(bytes))) ?? bytes, bytes);
  }

  expect("a traced request", requestText(String.raw`key:"caf\303\251 \377\n\"\\x41\\101" name:a\101 range_end:"\000`),
    String.raw`key:"café \xff\x0a\x22\x5cx41\101" name:a\101 range_end:"\x00`);

  const shared = (one, other) => one.reduce((above, text) => other.reduce((row, next, at) =>
    [...row, text === next ? above[at] + 1 : Math.max(row[at], above[at + 1])], [0]), Array(other.length + 1).fill(0)).at(-1);
  const without = (lines, sign) => lines.filter(one => one.sign !== sign).map(one => one.text).join();
  for (let round = 0; round < 2000; round++) {
    const before = some("abc", 9), after = some("abc", 9), {lines} = difference(before, after);
    expect("old lines", without(lines, "+"), before.join());
    expect("new lines", without(lines, "-"), after.join());
    expect(`lines that ${before} and ${after} share`, lines.filter(one => one.sign === " ").length, shared(before, after));
  }
  const numbered = prefix => Array.from({length: 2000}, (ignored, at) => `${prefix}${at}\n`).join("");
  const different = differenceView(numbered("a"), numbered("b"));
  expect("a long difference", different.firstChild.textContent, "2,000 lines removed, 2,000 lines added."
    + " The values differ too much for a minimal diff. Only the first changes are shown.");
  expect("its rows", different.lastChild.childElementCount, 1000);
  expect("white space in JSON", differenceView("[1]", "[ 1]").lastChild.textContent, "- [1]+ [ 1]");
  expect("a long value", valueView("\0".repeat(1 << 20)).textContent.match(/Only the beginning|\n3ff0|\n4000/g).join(), "Only the beginning,\n3ff0");

  expect("JSON", formatOf('{"2":12345678901234567890,"1":[1.0,1e400,-0,{ }],"1":"a, \\"b\\": [\\\\"}').text,
    '{\n  "2": 12345678901234567890,\n  "1": [\n    1.0,\n    1e400,\n    -0,\n    {}\n  ],\n  "1": "a, \\"b\\": [\\\\"\n}');
  for (const [value, name] of [["{1}", "Text"], ["[".repeat(9999) + "]".repeat(9999), "Text"], ["a\r\n", "Text, CRLF line endings"],
    ["\xff", "Binary"], ["k8s\0\n\x15\n\x07apps/v1\x12\nDeployment", "Kubernetes Deployment, apps/v1, as protobuf"],
    ["k8s\0\n\x15\n\x07apps/v1\x12\nDeploy", "Binary"], [`k8s\0\n${"\xff".repeat(999)}\x01`, "Binary"], ["k8s\0", "Binary"],
    ["k8s:enc:aescbc:v1:key:\xff", "Encrypted by Kubernetes (aescbc)"]]) {
    expect(value.slice(0, 30), formatOf(value).name, name);
  }
  return failed.slice(0, 10);
}

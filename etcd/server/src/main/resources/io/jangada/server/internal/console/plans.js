// Where the picture has its parts and arrows: in four columns on a desktop, in four rows on a phone.

/**
 * @typedef {object} Plan
 * @property {string} name
 * @property {number} width
 * @property {number} height
 * @property {Record<string, number[]>} boxes x, y, width and height of each part
 * @property {Record<string, string>} arrows the corners of each arrow, by "from to"
 * @property {[string, number, number][]} words a text beside an arrow, and its middle
 */

/** @type {Plan} */
export const wide = {
  name: "wide", width: 1136, height: 596,
  boxes: {
    client: [20, 40, 260, 84], network: [20, 140, 260, 330], machine: [20, 486, 260, 100],
    raftNode: [316, 0, 300, 596], Propose: [330, 56, 272, 52], receive: [330, 138, 272, 52], Ready: [330, 208, 272, 160],
    WAL: [330, 394, 128, 114], Storage: [488, 394, 114, 114], Advance: [330, 534, 272, 48],
    Node: [642, 0, 172, 596], propc: [654, 46, 148, 72], recvc: [654, 128, 148, 72], readyc: [654, 234, 148, 72], advancec: [654, 514, 148, 72],
    raft: [840, 0, 296, 596], Step: [854, 46, 268, 154],
    raftLog: [854, 222, 268, 364], append: [868, 264, 240, 40], unstable: [868, 330, 240, 56],
  },
  arrows: {
    "client Propose": "280,82 330,82", "Propose propc": "602,82 654,82", "propc Step": "802,82 854,82",
    "network receive": "280,164 330,164", "receive recvc": "602,164 654,164", "recvc Step": "802,164 854,164",
    "Step append": "1060,200 1060,264", "append unstable": "1060,304 1060,330",
    "raft readyc": "840,270 802,270", "readyc Ready": "654,270 602,270", "Ready network": "330,270 280,270",
    "Ready WAL": "394,368 394,394", "WAL Storage": "458,450 488,450", "Storage Advance": "545,508 545,534",
    "Ready machine": "330,345 302,345 302,516 280,516", "machine Advance": "280,558 330,558", "machine client": "20,536 3,536 3,82 20,82",
    "Advance advancec": "602,558 654,558", "advancec raftLog": "802,558 854,558", "raftLog Storage": "854,450 602,450",
  },
  words: [["raft only reads Storage", 728, 438], ["raftNode writes both", 470, 381]],
};

/** @type {Plan} */
export const narrow = {
  name: "narrow", width: 360, height: 1030,
  boxes: {
    client: [0, 16, 72, 170], network: [78, 16, 204, 170], machine: [288, 16, 72, 170],
    raftNode: [0, 206, 360, 396], Propose: [5, 246, 76, 84], receive: [87, 246, 72, 84], Ready: [165, 246, 168, 128],
    WAL: [198, 394, 135, 62], Storage: [198, 476, 135, 42], Advance: [268, 538, 87, 56],
    Node: [0, 618, 360, 130], propc: [5, 656, 76, 84], recvc: [87, 656, 72, 84], readyc: [165, 656, 84, 84], advancec: [268, 656, 87, 84],
    raft: [0, 764, 360, 266], Step: [5, 802, 154, 130],
    raftLog: [180, 802, 175, 222], append: [188, 832, 159, 30], unstable: [188, 882, 159, 44],
  },
  arrows: {
    "client Propose": "30,186 30,246", "Propose propc": "30,330 30,656", "propc Step": "30,740 30,802",
    "network receive": "135,186 135,246", "receive recvc": "135,330 135,656", "recvc Step": "135,740 135,802",
    "Step append": "159,847 188,847", "append unstable": "310,862 310,882",
    "raft readyc": "182,764 182,740", "readyc Ready": "182,656 182,374", "Ready network": "225,246 225,186",
    "Ready WAL": "312,374 312,394", "WAL Storage": "312,456 312,476", "Storage Advance": "312,518 312,538",
    "Ready machine": "312,246 312,186", "machine Advance": "345,186 345,538", "machine client": "324,16 324,2 36,2 36,16",
    "Advance advancec": "312,594 312,656", "advancec raftLog": "312,740 312,802", "raftLog Storage": "258,802 258,518",
  },
  words: [["raft only reads", 220, 560], ["raftNode writes both", 252, 384]],
};

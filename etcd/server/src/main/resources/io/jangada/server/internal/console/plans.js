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
  name: "narrow", width: 360, height: 1140,
  boxes: {
    client: [0, 16, 66, 280], network: [70, 16, 218, 280], machine: [292, 16, 68, 280],
    raftNode: [0, 316, 360, 412], Propose: [5, 346, 76, 84], receive: [87, 346, 72, 84], Ready: [165, 346, 168, 152],
    WAL: [198, 520, 135, 72], Storage: [198, 612, 135, 54], Advance: [268, 686, 87, 34],
    Node: [0, 744, 360, 114], propc: [5, 774, 76, 76], recvc: [87, 774, 72, 76], readyc: [165, 774, 84, 76], advancec: [268, 774, 87, 76],
    raft: [0, 874, 360, 266], Step: [5, 904, 154, 130],
    raftLog: [180, 904, 175, 230], append: [188, 934, 159, 30], unstable: [188, 984, 159, 44],
  },
  arrows: {
    "client Propose": "30,296 30,346", "Propose propc": "30,430 30,774", "propc Step": "30,850 30,904",
    "network receive": "135,296 135,346", "receive recvc": "135,430 135,774", "recvc Step": "135,850 135,904",
    "Step append": "159,949 188,949", "append unstable": "310,964 310,984",
    "raft readyc": "182,874 182,850", "readyc Ready": "182,774 182,498", "Ready network": "225,346 225,296",
    "Ready WAL": "324,498 324,520", "WAL Storage": "312,592 312,612", "Storage Advance": "312,666 312,686",
    "Ready machine": "312,346 312,296", "machine Advance": "345,296 345,686", "machine client": "324,16 324,2 36,2 36,16",
    "Advance advancec": "312,720 312,774", "advancec raftLog": "312,850 312,904", "raftLog Storage": "258,904 258,666",
  },
  words: [["only reads", 220, 696], ["raftNode writes both", 252, 509]],
};

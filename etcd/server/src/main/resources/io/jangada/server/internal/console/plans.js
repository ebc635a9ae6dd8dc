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
  name: "wide", width: 1000, height: 524,
  boxes: {
    client: [16, 32, 246, 70], network: [16, 112, 246, 312], machine: [16, 434, 246, 88],
    raftNode: [288, 0, 264, 524], Propose: [298, 42, 244, 52], receive: [298, 120, 244, 52], Ready: [298, 184, 244, 146],
    WAL: [298, 354, 112, 96], Storage: [428, 354, 114, 96], Advance: [298, 470, 244, 46],
    Node: [566, 0, 166, 524], propc: [575, 34, 148, 72], recvc: [575, 114, 148, 72], readyc: [575, 204, 148, 72], advancec: [575, 444, 148, 72],
    raft: [746, 0, 254, 524], Step: [756, 34, 234, 142],
    raftLog: [756, 196, 234, 320], append: [768, 232, 210, 34], unstable: [768, 286, 210, 56],
  },
  arrows: {
    "client Propose": "262,68 298,68", "Propose propc": "542,68 575,68", "propc Step": "723,68 756,68",
    "network receive": "262,146 298,146", "receive recvc": "542,146 575,146", "recvc Step": "723,146 756,146",
    "Step append": "940,176 940,232", "append unstable": "940,266 940,286",
    "raft readyc": "746,240 723,240", "readyc Ready": "575,240 542,240", "Ready network": "298,240 262,240",
    "Ready WAL": "354,330 354,354", "WAL Storage": "410,402 428,402", "Storage Advance": "485,450 485,470",
    "Ready machine": "298,310 278,310 278,456 262,456", "machine Advance": "262,493 298,493", "machine client": "16,478 2,478 2,68 16,68",
    "Advance advancec": "542,493 575,493", "advancec raftLog": "723,493 756,493", "raftLog Storage": "756,402 542,402",
  },
  words: [["raft only reads Storage", 649, 390], ["raftNode writes both", 430, 342]],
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

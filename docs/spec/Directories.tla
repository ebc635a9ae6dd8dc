----------------------------- MODULE Directories -----------------------------
(*
Which directories vote, and which data a repair may replace.

Each host has a first directory, and some have a spare: a late volume's mount point, a wiped disk, an older copy, or one from a trial run.
If all founders start on their spares, they write a second history. It has the terms of the first one, so Raft cannot tell the two apart.

The guards of a new directory. Without any one of them TLC finds a committed entry that is lost:
  all       It votes only after each voter has answered it once, or the group has admitted it.
  entries   It still waits when it has entries. They may come from a deposed leader that has never met the member.
  join      A start as a joiner does not admit it.
  fresh     Nor does the entry that has added the member. A wiped joiner gets that entry too.
  majority  A joiner is admitted only if a majority has answered, and none of those peers knows it as a voter.
  group     An admission holds for one group. Only the answers count for all groups of the host.
  once      A declaration that the group is new holds for one directory.

The guards of a repair. Without any one of them TLC finds a log that mixes two histories, or a last copy that is deleted:
  ahead     A state that the log does not reach is a loss.
  nothing   A repair continues nothing. The member takes the leader's state.
  aside     It first sets its old data aside, even if that has the leader's ID. A majority on older copies writes with that ID too.

The guards of a history's ID. Without any one of them TLC finds a mixed log, a replaced history, or a group that halts:
  id        A member refuses candidates and leaders with another ID.
  commit    It does so only once it knows that its own ID is committed.
  drawn     The other ID need not be committed.
  first     Until its own ID is committed, it refuses a leader with another ID that would keep its entries.
  keep      No leader repairs a member with another ID, unless that member was the only voter.
  former    A member that has outlived a loss as the only voter stops if a stranger with another ID, even 0, names the lost run.
  trust     A member with the ID 0 asks for a repair only if peers whose runs it accepts have the leader's ID.
  quorum    Those peers must be a majority of all voters.

What the model leaves out:
  - Elections, changes of membership and a question with its answer are one step each. A link may be silent for any time.
  - A group has at most three voters. There are no snapshots, and a leader adds a joiner only when it promotes it.
  - The first entry has the ID. In the program, empty entries may precede it.
  - A member that a rollback has left without its ID has the ID 0. Otherwise all members run the same release.
  - Peers remember runs, but no promises. Witness.tla has restarts, and Binding.tla two processes of one member.
  - Only IDs show another history. The program also refuses a leader whose committed entries have other terms.
  - The host's other groups appear only by their effects: answers, proofs of a loss, and admissions. LossScope.tla has more.
*)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Founders,   \* the configured list
    Joiners,    \* the hosts that a leader adds, in any history
    Leavers,    \* the founders that a joiner replaces
    Start,      \* "new", "founded", "grown" if the joiners are voters and the leavers gone, or "empty" if all run on their spares
    Strangers,  \* a joiner and a founder that was down during that join, or none
    Empty,      \* the members whose spare directory is empty: a late volume, or a wiped disk
    Copied,     \* those whose spare is an older copy
    Trial,      \* those whose spare is from a trial run that has met none of the present directories
    Leftover,   \* those that may find the state of a trial run beside their first directory
    Zero,       \* where a history gets the ID 0: on "first" directories, on "spare" ones, or both
    Events,     \* what else may happen: "return", "declare", "other group", "outsider", "rollback"
    Guards, TermMax

ASSUME Guards \subseteq {"all", "entries", "join", "fresh", "majority", "group", "once", "ahead", "nothing", "aside",
                         "id", "commit", "drawn", "first", "keep", "former", "trust", "quorum"}

Hosts == Founders \cup Joiners
Running == IF Start = "grown" THEN Hosts \ Leavers ELSE Hosts

VARIABLES
    place,      \* the directory on which each host runs: "first" or "spare"
    disk,       \* for each host, both directories
    switches,   \* how often each host has changed its directory
    committed,  \* history, which no member reads: the committed entries, with their indexes
    harm        \* history too: what has happened to a member's data

vars == <<place, disk, switches, committed, harm>>

Max(S) == CHOOSE n \in S : \A m \in S : n >= m
Last(s) == s[Len(s)]
IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))
IsMajority(S, voters) == 2 * Cardinality(S \cap voters) > Cardinality(voters)

Dir(h) == disk[h][place[h]]
Update(S, New(_)) == disk' = [h \in Hosts |-> IF h \in S THEN [disk[h] EXCEPT ![place[h]] = New(h)] ELSE disk[h]]
Becomes(h, d) == disk' = [disk EXCEPT ![h][place[h]] = d] /\ UNCHANGED <<place, switches, committed, harm>>

(* An entry has the membership after it. Only its author tells it from another history's entry with the same term and index. *)
Unbound == [h \in Hosts |-> "any"]
Entry(term, author, voters) == [term |-> term, author |-> author, voters |-> voters, bound |-> Unbound]
TrialEntry == Entry(1, <<"trial">>, Founders)
NoId == <<"none">>
ZeroId == <<"zero">>
Draw(h, where) == IF where \in Zero THEN ZeroId ELSE <<"drawn", h, where>>

Blank == [term |-> 0, log |-> <<>>, commit |-> 0, id |-> NoId, leads |-> FALSE,
          known |-> [p \in Hosts |-> "none"],  \* the run of each peer that the directory has recorded
          lostRuns |-> {}, hasLoss |-> FALSE, isProvisional |-> FALSE, isStateAhead |-> FALSE,
          answered |-> {}, isAdmitted |-> FALSE]

Init ==
    LET one == CHOOSE h \in Founders : TRUE
        first == <<Entry(1, <<one, "first">>, Founders)>>
        members == IF Start = "grown" THEN Hosts \ Leavers ELSE Founders
        log == IF Start = "grown" THEN Append(first, Entry(1, <<one, "first">>, members)) ELSE first
        Met(h) == IF h \in Strangers THEN members \ Strangers ELSE members \ {h}
        Used(h, entries, run) == [Blank EXCEPT !.term = 1, !.log = entries, !.commit = Len(entries), !.id = Draw(one, "first"),
                                               !.known = [p \in Hosts |-> IF p \in Met(h) THEN run ELSE "none"], !.isAdmitted = TRUE]
        First(h) == IF Start = "new" \/ h \notin members THEN Blank ELSE Used(h, IF h \in Strangers \ Joiners THEN first ELSE log, "first")
        Spare(h, commit) == CASE h \in Copied -> Used(h, first, "older")
                              [] h \in Trial -> [Used(h, <<TrialEntry>>, "none") EXCEPT !.id = Draw(one, "trial"), !.commit = commit]
                              [] OTHER -> Blank IN
    /\ \E commit \in 0..1 : disk = [h \in Hosts |-> [first |-> First(h), spare |-> Spare(h, commit)]]
    /\ place = [h \in Hosts |-> IF Start = "empty" THEN "spare" ELSE "first"]
    /\ switches = [h \in Hosts |-> IF Start = "empty" THEN 1 ELSE 0]
    /\ committed = IF Start = "new" THEN {} ELSE {<<i, log[i]>> : i \in DOMAIN log}
    /\ harm = {}

------------------------------------------------------------------------------------------------------------------------------------------
(* Runs and losses, as in Witness.tla. A run is named after its directory; a copy shares the run "older" with its original. *)

Remembers(h, run) ==
    \/ run \in {"none", place[h]} \cup Dir(h).lostRuns
    \/ run = "older" /\ (place[h] = "first" \/ h \in Copied)
AdmitsLoss(h, p) == Dir(h).isProvisional /\ Dir(p).known[h] \in Dir(h).lostRuns
MayFollow(h, p) == Remembers(h, Dir(p).known[h]) \/ AdmitsLoss(p, h)
Accepts(p, h) == Dir(p).known[h] = place[h] \/ AdmitsLoss(h, p)
Talk(h, p) == h # p /\ Accepts(h, p) /\ Accepts(p, h)

View(h) == IF Dir(h).commit > 0 THEN Dir(h).log[Dir(h).commit] ELSE Entry(0, <<>>, Founders)
IsAlone(h) == View(h).voters = {h}
Admit(d) == [d EXCEPT !.isAdmitted = TRUE, !.answered = {}]
Lose(d) == [d EXCEPT !.hasLoss = TRUE, !.leads = FALSE, !.answered = {}]

(* The ID that counts. *)
Id(h) == IF Dir(h).commit > 0 \/ "commit" \notin Guards THEN Dir(h).id ELSE NoId
IsDrawn(id) == id \notin {NoId, ZeroId}

(* The other voters of h that report the ID of p. *)
Supporters(h, p) == {v \in View(h).voters \ {h} : Id(v) = Dir(p).id /\ ("trust" \in Guards => Talk(h, v))}

(* Whether h refuses p as its candidate or leader. A peer with the ID 0 may run 0.7.0, or may have lost its ID in a rollback. *)
Refuses(h, p) ==
    LET other == IF "drawn" \in Guards THEN Dir(p).id ELSE Id(p) IN
    /\ "id" \in Guards /\ IsDrawn(other)
    /\ \/ IsDrawn(Id(h)) /\ Id(h) # other
       \/ Id(h) = ZeroId /\ Supporters(h, p) = {}

(* As an only voter, h has gone on after a loss that outsiders proved. Now p names the lost run, and has another ID. *)
MeetsFormerGroup(h, p) ==
    /\ "former" \in Guards /\ ~Dir(h).hasLoss /\ View(h).bound[h] = "any" /\ p \notin View(h).voters
    /\ Dir(p).known[h] \in Dir(h).lostRuns /\ Id(p) \notin {NoId, Id(h)}

\* Class: PromiseLedger
Answer(p, h) ==
    /\ MayFollow(h, p) /\ ~AdmitsLoss(h, p) /\ ~MeetsFormerGroup(h, p) /\ Dir(p).known[h] # place[h]
    /\ disk' = [disk EXCEPT ![p][place[p]].known[h] = place[h],
                            ![h][place[h]].answered = IF Dir(h).isAdmitted \/ Dir(h).hasLoss THEN {} ELSE @ \cup {p}]
    /\ UNCHANGED <<place, switches, committed, harm>>

\* Class: LossCheck
RecordLoss(h, p) ==
    /\ \/ ~MayFollow(h, p) /\ (MayFollow(p, h) \/ Dir(h).isProvisional)
       \/ MeetsFormerGroup(h, p)
    /\ Becomes(h, [Lose(Dir(h)) EXCEPT !.lostRuns = @ \cup {Dir(p).known[h]}, !.isProvisional = TRUE])

\* Class: VotingRight
LearnBinding(h, p) ==
    /\ Accepts(h, p) /\ ~Refuses(h, p) /\ View(p).bound[h] \notin {"any", place[h]}
    /\ Becomes(h, Lose(Dir(h)))

(* The leader l has an ID, and so has a majority of all voters. Without one, a repair would halt the group. *)
\* Class: OtherHistories
LackId(h, l) ==
    /\ Dir(l).leads /\ Id(h) = ZeroId /\ IsDrawn(Id(l)) /\ ~Dir(h).hasLoss
    /\ IsMajority(Supporters(h, l), IF "quorum" \in Guards THEN View(h).voters ELSE View(h).voters \ {h})
    /\ Becomes(h, [Lose(Dir(h)) EXCEPT !.lostRuns = @ \cup ({Dir(l).known[h]} \ {"none", place[h]}), !.isProvisional = ~Talk(h, l)])

(* A majority of the voters has answered, and none of them knows h as a voter. Only a later entry can give it a vote. *)
\* Class: Admission
AdmitNonVoter(h) ==
    LET peers == {p \in Dir(h).answered : Talk(h, p)} IN
    /\ ~Dir(h).isAdmitted /\ ~Dir(h).hasLoss /\ h \notin View(h).voters
    /\ \E p \in peers : /\ h \notin View(p).voters /\ \A q \in peers : Dir(q).commit <= Dir(p).commit
                        /\ "majority" \in Guards => IsMajority(peers, View(p).voters)
    /\ Becomes(h, Admit(Dir(h)))

------------------------------------------------------------------------------------------------------------------------------------------
(* Elections and entries *)

IsCleared(h, voters) ==
    \/ "all" \notin Guards \/ Dir(h).isAdmitted \/ voters \ {h} \subseteq Dir(h).answered
    \/ "entries" \notin Guards /\ Dir(h).log # <<>>
    \/ "join" \notin Guards /\ h \in Joiners

(* Whether the candidate or leader l counts h. A member uses the newer of the two lists of voters. *)
Counts(l, h) ==
    /\ h = l \/ (Talk(l, h) /\ ~Refuses(h, l))
    /\ ~Dir(h).hasLoss /\ View(l).bound[h] \in {"any", place[h]}
    /\ IsCleared(h, IF Dir(h).commit > Dir(l).commit THEN View(h).voters ELSE View(l).voters)

Quorums(l) == {Q \in SUBSET View(l).voters : l \in Q /\ IsMajority(Q, View(l).voters) /\ \A h \in Q : Counts(l, h)}

LastTerm(log) == IF log = <<>> THEN 0 ELSE Last(log).term
IsUpToDate(one, other) == LastTerm(one) > LastTerm(other) \/ (LastTerm(one) = LastTerm(other) /\ Len(one) >= Len(other))

(* The entry of an election stands for its leader's writes. *)
\* Class: Election
Elect(l) == \E Q \in Quorums(l) :
    LET d == Dir(l)
        term == Max({Dir(h).term : h \in Q}) + 1
        entry == [(IF d.log = <<>> THEN View(l) ELSE Last(d.log)) EXCEPT !.term = term, !.author = <<l, place[l]>>]
        New(h) == IF h # l THEN [Admit(Dir(h)) EXCEPT !.term = term, !.leads = FALSE]
                  ELSE [Admit(d) EXCEPT !.term = term, !.leads = TRUE, !.log = Append(@, entry),
                                        !.id = IF @ = NoId THEN Draw(l, place[l]) ELSE @] IN
    /\ ~d.leads /\ term <= TermMax /\ Cardinality(Q) <= 2
    /\ \A h \in Q : IsUpToDate(d.log, Dir(h).log) /\ (h # l => ~IsAlone(h))
    /\ Update(Q, New) /\ UNCHANGED <<place, switches, committed, harm>>

(* Raft keeps the entries of h up to the last one that has the same term in the leader's log. *)
Kept(h, l) == Max({0} \cup {i \in DOMAIN Dir(h).log \cap DOMAIN Dir(l).log : Dir(h).log[i].term = Dir(l).log[i].term})
Known(h) == SubSeq(Dir(h).log, 1, Dir(h).commit)
HarmOfAppend(h, l) == IF IsPrefix(SubSeq(Dir(h).log, 1, Max({Kept(h, l), Dir(h).commit})), Dir(l).log) THEN {} ELSE {"mixed"}

Follows(h, l) ==
    /\ Dir(l).leads /\ Talk(l, h) /\ ~Refuses(h, l) /\ ~Dir(h).hasLoss /\ Dir(h).term <= Dir(l).term /\ ~IsAlone(h)
    /\ ("first" \in Guards /\ Dir(h).commit = 0 /\ Dir(h).id # Dir(l).id) => Kept(h, l) = 0
Copy(h, l, log, commit) ==
    [Dir(h) EXCEPT !.term = Dir(l).term, !.log = log, !.commit = Max({@, commit}), !.leads = (h = l), !.isProvisional = FALSE,
                   !.id = IF Dir(h).commit > 0 THEN @ ELSE Dir(l).id]
Commit(log) == committed' = committed \cup {<<i, log[i]>> : i \in DOMAIN log}

(* A quorum takes the leader's log. Only the leader learns that it is committed. *)
\* Class: Raft
Advance(l) == \E Q \in Quorums(l) :
    LET log == Dir(l).log
        New(h) == Copy(h, l, log, IF h = l THEN Len(log) ELSE Dir(l).commit) IN
    /\ Dir(l).leads /\ Dir(l).commit < Len(log) /\ Cardinality(Q) <= 2 /\ \A h \in Q \ {l} : Follows(h, l)
    /\ Update(Q, New) /\ Commit(log) /\ harm' = harm \cup UNION {HarmOfAppend(h, l) : h \in Q}
    /\ UNCHANGED <<place, switches>>

\* Class: Raft
Replicate(l, h) ==
    LET copy == Copy(h, l, Dir(l).log, Dir(l).commit)
        replaysAdmission == "fresh" \notin Guards /\ h \in Joiners \cap View(l).voters IN
    /\ Follows(h, l) /\ h \in View(l).voters /\ View(l).bound[h] \in {"any", place[h]} /\ Dir(l).commit = Len(Dir(l).log)
    /\ disk' = [disk EXCEPT ![h][place[h]] = [copy EXCEPT !.isAdmitted = @ \/ replaysAdmission]]
    /\ harm' = harm \cup HarmOfAppend(h, l) /\ UNCHANGED <<place, switches, committed>>

(* The founder that was down gets the entry of the join, but none that follow it. *)
\* Class: Raft
ReceiveJoin(h) ==
    /\ h \in Strangers \ Joiners /\ Dir(h).term = 1 /\ Dir(h).commit = 1
    /\ \E join \in committed : join[1] = 2 /\ Becomes(h, [Dir(h) EXCEPT !.log = Append(@, join[2]), !.commit = 2])

(* The leader l commits a change of membership with a quorum of the old voters and of the new ones. The members in Learners catch up. *)
Change(l, voters, bound, Learners) == \E Q \in SUBSET View(l).voters :
    LET log == Append(Dir(l).log, [View(l) EXCEPT !.voters = voters, !.bound = bound])
        New(h) == Copy(h, l, log, Len(log)) IN
    /\ Dir(l).leads /\ Dir(l).commit = Len(Dir(l).log) /\ l \in Q \cap voters
    /\ IsMajority(Q, View(l).voters) /\ IsMajority(Q \cup Learners, voters) /\ Cardinality(Q) <= 2
    /\ \A h \in Q : Counts(l, h)
    /\ \A h \in (Q \cup Learners) \ {l} : Follows(h, l)
    /\ Update(Q \cup Learners, New) /\ Commit(log) /\ harm' = harm \cup UNION {HarmOfAppend(h, l) : h \in Q \cup Learners}
    /\ UNCHANGED <<place, switches>>

(* A joiner or a repaired member becomes a voter. If there are leavers, that is a `replace`. *)
\* Class: Rejoin
Promote(l, h) ==
    /\ h \notin View(l).voters /\ (View(l).bound[h] = place[h] \/ (View(l).bound[h] = "any" /\ h \in Joiners))
    /\ Change(l, (View(l).voters \cup {h}) \ (IF h \in Joiners THEN Leavers ELSE {}), View(l).bound, {h})

------------------------------------------------------------------------------------------------------------------------------------------
(* The repair *)

MayRepair(l, h) ==
    /\ Dir(l).leads /\ Dir(h).hasLoss /\ Talk(l, h)
    /\ ~Refuses(h, l) \/ Dir(h).isStateAhead \/ IsAlone(h) \/ "keep" \notin Guards

\* Class: Rejoin
Demote(l, h) ==
    /\ MayRepair(l, h) /\ (h \in View(l).voters \/ View(l).bound[h] \notin {"any", place[h]})
    /\ Change(l, View(l).voters \ {h}, [View(l).bound EXCEPT ![h] = place[h]], {})

(* What "aside" forbids: to delete data that looks like an older copy. *)
Deletes(h, l) == "aside" \notin Guards /\ IsDrawn(Id(h)) /\ Id(h) = Id(l) /\ ~Dir(h).isStateAhead

\* Class: GroupRepair
Repair(l, h) ==
    LET log == Dir(l).log
        differs == ~IsPrefix(Known(h), log)
        isOfOtherHistory == differs /\ Known(h)[1] # log[1] /\ ~Dir(h).isStateAhead /\ ~IsAlone(h) IN
    /\ MayRepair(l, h) /\ h \notin View(l).voters /\ View(l).bound[h] = place[h]
    /\ disk' = [disk EXCEPT ![h][place[h]] =
            [Admit(Copy(h, l, log, 0)) EXCEPT !.id = Dir(l).id, !.commit = Dir(l).commit, !.hasLoss = FALSE, !.isStateAhead = FALSE]]
    /\ harm' = harm \cup (IF "nothing" \in Guards THEN {} ELSE HarmOfAppend(h, l))
                    \cup (IF differs /\ Deletes(h, l) THEN {"deleted"} ELSE {})
                    \cup (IF isOfOtherHistory THEN {"replaced " \o place[h]} ELSE {})
    /\ UNCHANGED <<place, switches, committed>>

------------------------------------------------------------------------------------------------------------------------------------------
(* Operators, and other groups *)

\* Class: none
Switch(h) ==
    /\ h \in Empty \cup Copied \cup Trial /\ switches[h] < IF "return" \in Events THEN 2 ELSE 1
    /\ switches' = [switches EXCEPT ![h] = @ + 1] /\ place' = [place EXCEPT ![h] = IF @ = "first" THEN "spare" ELSE "first"]
    /\ disk' = [disk EXCEPT ![h][place[h]].leads = FALSE] /\ UNCHANGED <<committed, harm>>

(* The log and the ID stay, but the state is from a trial run that has got further. *)
\* Class: GroupLoader
FindLeftover(h) ==
    /\ h \in Leftover /\ switches[h] = 0 /\ switches' = [switches EXCEPT ![h] = 2]
    /\ disk' = [disk EXCEPT ![h].first = [@ EXCEPT !.log = <<TrialEntry, TrialEntry>>, !.commit = 2, !.leads = FALSE,
                                                   !.isStateAhead = TRUE, !.hasLoss = "ahead" \in Guards]]
    /\ UNCHANGED <<place, committed, harm>>

(* The declaration is true: it is made for the first directories, before any election. Without "once", each start repeats it. *)
\* Class: NewGroups
DeclareNew(h) ==
    /\ "declare" \in Events /\ Dir(h).log = <<>> /\ ~Dir(h).hasLoss
    /\ "once" \in Guards => place[h] = "first" /\ \A p \in Hosts : disk[p].first.term = 0
    /\ Becomes(h, Admit(Dir(h)))

(* Another group on this host begins to vote: it is alone, declared new, added or repaired. The host's loss still covers this group. *)
\* Class: LossScope
OtherGroupVotes(h) ==
    /\ "other group" \in Events /\ place[h] = "spare"
    /\ Becomes(h, [Dir(h) EXCEPT !.isProvisional = FALSE, !.isAdmitted = @ \/ "group" \notin Guards])

(* A host that knows h from another group proves the loss. An only voter goes on, because nobody could repair it. *)
\* Class: LossCheck
OutsiderProvesLoss(h) ==
    /\ "outsider" \in Events /\ ~Remembers(h, "first")
    /\ Becomes(h, [(IF IsAlone(h) THEN Dir(h) ELSE [Lose(Dir(h)) EXCEPT !.isProvisional = TRUE]) EXCEPT !.lostRuns = @ \cup {"first"}])

(* A release without IDs has written the member's directory. *)
\* Class: none
RollBack(h) ==
    /\ "rollback" \in Events /\ Dir(h).commit > 0 /\ switches[h] = 0
    /\ switches' = [switches EXCEPT ![h] = 2]
    /\ disk' = [disk EXCEPT ![h].first.id = ZeroId, ![h].first.leads = FALSE] /\ UNCHANGED <<place, committed, harm>>

Next == \E h \in Running :
    \/ Elect(h) \/ Advance(h) \/ AdmitNonVoter(h) \/ ReceiveJoin(h)
    \/ Switch(h) \/ FindLeftover(h) \/ DeclareNew(h) \/ OtherGroupVotes(h) \/ OutsiderProvesLoss(h) \/ RollBack(h)
    \/ \E p \in Running \ {h} :
        \/ Answer(h, p) \/ RecordLoss(h, p) \/ LearnBinding(h, p) \/ LackId(h, p)
        \/ Replicate(h, p) \/ Promote(h, p) \/ Demote(h, p) \/ Repair(h, p)

(* The members go on, whether or not an operator acts. *)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next /\ UNCHANGED switches)

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

(*
TLC refutes this if all founders, or a majority on older copies, write a second history. It also refutes it if two volumes are late, and
the third voter has never met one of the two members.
*)
NothingCommittedIsLost == \A one, other \in committed : one[1] = other[1] => one = other

NoLogMixesHistories == "mixed" \notin harm

NoLastCopyIsDeleted == "deleted" \notin harm

NoHistoryIsReplaced == harm \cap {"replaced first", "replaced spare"} = {}

(* This is all that holds for the ID 0. The replaced data is set aside. *)
TheFirstHistoryIsNotReplaced == "replaced first" \notin harm

AllVote == \E l \in Hosts : /\ Dir(l).leads /\ View(l).voters = Hosts \ Leavers
                            /\ \A h \in View(l).voters : Counts(l, h) /\ Known(h) = Dir(l).log
(* TermMax allows no further election. *)
LastLeaderIsGone == (\E h \in Hosts : Dir(h).term = TermMax) /\ \A h \in Hosts : Dir(h).leads => Dir(h).term < TermMax
AllVoteInTheEnd == <>[](AllVote \/ LastLeaderIsGone)

(* TLC refutes this, as it should: a voter that is down does not keep a joiner from voting. *)
JoinersWaitForAll == \A h \in Joiners, l \in Hosts :
    (h \in View(l).voters /\ Counts(l, h)) => \A p \in View(l).voters \ {h} : Dir(p).known[h] # "none"
================================================================================

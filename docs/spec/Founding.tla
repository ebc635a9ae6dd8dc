------------------------------ MODULE Founding ------------------------------
(*
Who founds a group, and in which generation (ADR 38).

A program creates a group, destroys it on any host at any time, and creates or joins it again. A member that joins names only itself, and
the program may restart it with NEW and that list.

The guards. Without any one of them TLC finds a generation with two histories:
  record  A join is on the disk before the start returns. A later start with NEW goes on joining.
  ask     A member that joins is not its own majority. It votes only after the real voters have answered.
  return  A member that joins after a tombstone has a loss, unless that tombstone is of a cancelled join.
  unused  A host begins a generation again only if it has seen no campaign there.
  same    It does so only with the same founders.
  proof   It does not do so if the destruction has dropped the record of a loss.
  survey  An operator declares a waiting group new only if all hosts have answered, and none has evidence of a leader.
  run     That declaration holds only for the run and the generation that have answered, however late it arrives.

Without the last guard, TLC finds a founder that stops although its generation goes on to elect a first leader:
  later   Only founders of later generations make a founder stop. Those of an earlier one may still follow, at any time.

What the model leaves out:
  - An election and the commit of a generation's first entry are one step. The voters do not change. Recovery.tla has the rest.
  - A majority of the founders may begin, as if the group were declared new. Directories.tla has the wait for all of them.
  - One founder loses its disk, once, and the voters know that. LossScope.tla has what a host remembers of its losses.
    If all disks with evidence of a leader are lost, only the operator's word keeps a declaration safe.
  - A member that has stopped may restart at once, so a stop changes only the history.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Founders,      \* the list of the first creation
    NextFounders,  \* the list of each creation after a founder's tombstone
    Guards, DestroysMax

ASSUME Guards \subseteq {"record", "ask", "return", "unused", "same", "proof", "survey", "run", "later"}

Hosts == Founders

VARIABLES
    member,     \* for each host, a record like Blank
    declared,   \* the hosts to which a valid declaration is on its way
    destroys, hasWiped,
    \* History, which no host reads:
    committed,  \* the generations that have committed their first entry
    forked,     \* whether one has done so twice
    givenUp     \* the generations in which a founder has stopped before that

vars == <<member, declared, destroys, hasWiped, committed, forked, givenUp>>

(* A tombstone is "destroyed", "rolled back" or "cancelled". A loss is "none", "unnoticed" or "recorded". *)
Blank == [is |-> "absent", generation |-> 0, voters |-> {}, hasEntry |-> FALSE, loss |-> "none"]

Runs(m) == m.is \in {"joining", "member"}
Votes(m) == Runs(m) /\ (m.loss = "none" \/ (m.loss = "unnoticed" /\ m.is = "joining" /\ "ask" \notin Guards))
Becomes(h, m) == member' = [member EXCEPT ![h] = m] /\ UNCHANGED <<declared, destroys, hasWiped, committed, forked, givenUp>>
EndsRun(h) == declared' = IF "run" \in Guards THEN declared \ {h} ELSE declared
Begins(h, generation, voters) == h \in voters /\ Becomes(h, [member[h] EXCEPT !.is = "member", !.generation = generation, !.voters = voters])

Init ==
    /\ member = [h \in Hosts |-> Blank] /\ declared = {} /\ destroys = 0 /\ hasWiped = FALSE
    /\ committed = {} /\ forked = FALSE /\ givenUp = {}

\* Class: LogStart
Found(h) == LET m == member[h] IN
    \/ m.is \in {"absent", "cancelled"} /\ Begins(h, 0, Founders)
    \/ m.is = "destroyed" /\ Begins(h, m.generation + 1, NextFounders)
    \/ m.is = "rolled back" /\ Begins(h, IF m.voters = NextFounders \/ "same" \notin Guards THEN m.generation ELSE m.generation + 1, NextFounders)

\* Class: LogStart
Join(h) == LET m == member[h] IN
    /\ ~Runs(m)
    /\ Becomes(h, [m EXCEPT !.is = "joining", !.voters = {},
            !.loss = IF m.is \in {"destroyed", "rolled back"} /\ "return" \in Guards THEN "recorded" ELSE @])

(* The step that "record" forbids. *)
\* Class: GroupLoader
RestartAsNew(h) == "record" \notin Guards /\ member[h].is = "joining" /\ Begins(h, member[h].generation, {h})

\* Class: GroupData
Destroy(h) ==
    LET m == member[h]
        isUnused == (~m.hasEntry \/ "unused" \notin Guards) /\ (m.loss # "recorded" \/ "proof" \notin Guards)
        tombstone == IF isUnused /\ m.is = "member" THEN "rolled back" ELSE IF isUnused /\ m.generation = 0 THEN "cancelled" ELSE "destroyed" IN
    /\ Runs(m) /\ destroys < DestroysMax /\ destroys' = destroys + 1
    /\ member' = [member EXCEPT ![h] = [m EXCEPT !.is = tombstone, !.hasEntry = FALSE, !.loss = IF @ = "recorded" THEN "none" ELSE @]]
    /\ EndsRun(h) /\ UNCHANGED <<hasWiped, committed, forked, givenUp>>

Hears(m, leader) == Runs(m) /\ IF m.is = "joining" THEN m.generation <= leader.generation ELSE m.generation = leader.generation

\* Class: Election
Elect(l) == \E Q \in SUBSET member[l].voters :
    /\ l \in Q /\ 2 * Cardinality(Q) > Cardinality(member[l].voters)
    /\ \A h \in Q : Votes(member[h]) /\ Hears(member[h], member[l]) /\ ~member[h].hasEntry
    /\ member' = [h \in Hosts |-> IF h \in Q THEN [member[l] EXCEPT !.hasEntry = TRUE] ELSE member[h]]
    /\ forked' = (forked \/ member[l].generation \in committed)
    /\ committed' = committed \cup {member[l].generation}
    /\ UNCHANGED <<declared, destroys, hasWiped, givenUp>>

(* A leader sends its state, and repairs a loss. A member with a loss and no entry also follows a later generation. *)
\* Class: Fence
Follow(h, l) == LET m == member[h] IN
    /\ member[l].hasEntry /\ Runs(m) /\ ~m.hasEntry
    /\ Hears(m, member[l]) \/ (m.loss = "recorded" /\ m.generation < member[l].generation)
    /\ Becomes(h, member[l])

(* A peer reveals a loss, or a founder gives up its vote because the others have begun a later generation. Either is safe at any time. *)
\* Class: VotingRight
RecordLoss(h) == Runs(member[h]) /\ ~member[h].hasEntry /\ Becomes(h, [member[h] EXCEPT !.loss = "recorded"])

AwaitsFirstLeader(m) == m.is = "member" /\ ~m.hasEntry

(* Half of the founders run other generations, and one of those has begun. *)
\* Class: FounderCheck
Stop(h) ==
    LET m == member[h]
        others == {p \in m.voters : /\ member[p].is = "member" /\ member[p].generation # m.generation
                                    /\ member[p].generation > m.generation \/ "later" \notin Guards} IN
    /\ AwaitsFirstLeader(m) /\ 2 * Cardinality(others) >= Cardinality(m.voters) /\ \E p \in others : member[p].hasEntry
    /\ givenUp' = givenUp \cup ({m.generation} \ committed)
    /\ UNCHANGED <<member, declared, destroys, hasWiped, committed, forked>>

(* The class LeaderEvidence. A member that joins after a tombstone keeps that tombstone's term. *)
HasEvidence(m, generation) ==
    \/ m.generation > generation
    \/ m.generation = generation /\ (m.hasEntry \/ m.is = "destroyed" \/ (m.is = "joining" /\ m.loss = "recorded"))

\* Class: NewGroups
Survey(h) ==
    /\ AwaitsFirstLeader(member[h]) /\ member[h].loss = "recorded"
    /\ \E silent \in IF "survey" \in Guards THEN {{}} ELSE {{p} : p \in Hosts \ {h}} :
        \A p \in Hosts \ silent : ~HasEvidence(member[p], member[h].generation)
    /\ declared' = declared \cup {h}
    /\ UNCHANGED <<member, destroys, hasWiped, committed, forked, givenUp>>

\* Class: NewGroups
DeclareNew(h) == h \in declared /\ AwaitsFirstLeader(member[h]) /\ Becomes(h, [member[h] EXCEPT !.loss = "none"])

\* Class: none
Wipe(h) ==
    /\ ~hasWiped /\ hasWiped' = TRUE /\ member[h].generation = 0
    /\ member' = [member EXCEPT ![h] = [Blank EXCEPT !.loss = "unnoticed"]]
    /\ EndsRun(h) /\ UNCHANGED <<destroys, committed, forked, givenUp>>

Next == \E h \in Hosts :
    \/ Found(h) \/ Join(h) \/ RestartAsNew(h) \/ Destroy(h) \/ Elect(h) \/ RecordLoss(h) \/ Wipe(h)
    \/ Stop(h) \/ Survey(h) \/ DeclareNew(h)
    \/ \E l \in Hosts : Follow(h, l)

Spec == Init /\ [][Next]_vars

OneHistoryAGeneration == ~forked

NoFounderStopsTooEarly == givenUp \cap committed = {}
================================================================================

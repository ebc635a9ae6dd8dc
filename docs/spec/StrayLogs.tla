------------------------------ MODULE StrayLogs ------------------------------
(*
No repair continues a log from another history.

A majority starts on the wrong directories, elects a leader, and writes. Those entries have the terms of the true ones, so Raft cannot
tell them apart. Some members then return to their true directories, and offer to repair the others.

The guards. Without any one of them TLC finds a stray log that a true member could repair, or a true log with a mark:
  stranger  A directory marks its log if a peer that it has never met proves its first loss.
  narrow    It does so only if that stranger has the group. A reinstalled host has a true log, and meets former peers from other groups.
  named     The stranger's proof itself names the groups that it stores. Its report about a group may come much later.
  unmet     It also does so if the group has a voter that it has never met. That voter may have the true log.
  heard     Only a voter that it has heard in this run counts as met. A former disk that returns has met all voters long ago.
  founder   It also does so unless the group was moved to it. A program may found and grow a group again, on wrong directories.
  wait      It records no new peer that names a run which it lacks. It would seem to have met that peer.
  disown    It marks its log if a peer follows a run that the peer never had.

What the model leaves out:
  - Elections and repairs. An unmarked stray log counts as continued once it has a loss, and has accepted a true member.
  - Restarts, after which a member has heard nobody. The loss and the mark are one step, although they go to two files.
  - A run is only the name of its directory. A link may work in one direction: a report and its answer are separate steps.
  - Every host on a true directory knows the lost runs, unless Reinstalled is set.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Members,      \* the configured list
    Successors,   \* further members of the true group
    Outsiders,    \* hosts that know the members from other groups
    Late,         \* the members that start on a wrong directory
    Joiners,      \* those of them to which a leader has moved the group there
    Copies,       \* whether the wrong directories are older copies; otherwise they are empty
    Former,       \* whether they are instead former disks, which have met all members, but no outsider
    Reinstalled,  \* whether they have instead joined the true group, whose members never knew the old disks
    Guards

ASSUME Guards \subseteq {"stranger", "narrow", "named", "unmet", "heard", "founder", "wait", "disown"}

VARIABLES
    place,   \* where each host runs: "true" or "wrong"
    wrong,   \* the wrong directory of each late member
    running, \* the hosts that have reported the group. A successor's proof may come first
    isStray  \* history, which no member reads: whether the directory has entries of the other history

vars == <<place, wrong, running, isStray>>

Hosts == Members \cup Successors \cup Outsiders

\* A run from before the copies, which both directories of a member remember.
Shared == "shared"
Recorded(m) == {p \in Hosts \ {m} : wrong[m].known[p] # "none"}
Astray == {m \in Late : place[m] = "wrong"}
HasEntries(m) == isStray[m] \/ Copies \/ Reinstalled

\* A true directory has recorded the true runs, and keeps them: see Witness.tla.
NamesMissingRun(p, m) == place[p] = "true" /\ ~wrong[m].hasLoss /\ (Reinstalled => p \in Outsiders)
Heard(m) == {p \in Recorded(m) : wrong[m].known[p] # Shared /\ ~NamesMissingRun(p, m)}
Doubts(m, p) == wrong[m].known[p] \notin {"none", Shared, place[p]}

Init ==
    /\ place = [h \in Hosts |-> IF h \in Late THEN "wrong" ELSE "true"]
    /\ wrong = [m \in Late |-> [hasLoss |-> FALSE, isMarked |-> FALSE,
            known |-> [p \in Hosts |-> IF Copies \/ (Former /\ p \in Members) THEN Shared
                ELSE IF Reinstalled /\ p \in Members THEN "true" ELSE "none"]]]
    /\ running = Members
    /\ isStray = [m \in Late |-> FALSE]

\* Class: none
Return(m) == place' = [place EXCEPT ![m] = "true"] /\ UNCHANGED <<wrong, running, isStray>>

\* Class: none
Open(p) == running' = running \cup {p} /\ UNCHANGED <<place, wrong, isStray>>

\* Class: PromiseLedger
Accept(m, p) ==
    /\ ~Doubts(m, p)
    /\ "wait" \in Guards /\ wrong[m].known[p] = "none" => ~NamesMissingRun(p, m)
    /\ wrong' = [wrong EXCEPT ![m].known[p] = place[p]]
    /\ UNCHANGED <<place, running, isStray>>

\* The peer p has returned. It follows its wrong run, because m admits a loss.
\* Class: PromiseLedger
AcceptDisowning(m, p) ==
    /\ Doubts(m, p) /\ place[p] = "true" /\ wrong[m].hasLoss
    /\ wrong' = [wrong EXCEPT ![m].known[p] = "true", ![m].isMarked = @ \/ ("disown" \in Guards /\ HasEntries(m))]
    /\ UNCHANGED <<place, running, isStray>>

\* Class: none
Write(S) ==
    /\ 2 * Cardinality(S) > Cardinality(Members)
    /\ \A m \in S : ~wrong[m].hasLoss /\ \A p \in S \ {m} : wrong[m].known[p] = "wrong"
    /\ isStray' = [m \in Late |-> isStray[m] \/ m \in S]
    /\ UNCHANGED <<place, wrong, running>>

\* Class: StrayLogs
RecordLoss(m, p) ==
    LET isSuspect == "stranger" \in Guards /\ ~Copies /\ HasEntries(m) /\ Recorded(m) # {} /\ p \notin Recorded(m)
        isImplicated == \/ "narrow" \notin Guards
                        \/ p \in running
                        \/ "named" \in Guards /\ p \in Successors
                        \/ "founder" \in Guards /\ m \notin Joiners
                        \/ "unmet" \in Guards /\ ~(Members \ {m} \subseteq IF "heard" \in Guards THEN Heard(m) ELSE Recorded(m)) IN
    /\ Former => p \in Outsiders \* A member's proof marks nothing, as with a copy.
    /\ NamesMissingRun(p, m) /\ ~Doubts(m, p)
    /\ wrong' = [wrong EXCEPT ![m].hasLoss = TRUE, ![m].isMarked = isSuspect /\ isImplicated]
    /\ UNCHANGED <<place, running, isStray>>

Next ==
    \/ \E S \in SUBSET Astray : Write(S)
    \/ \E p \in Successors : Open(p)
    \/ \E m \in Astray :
        \/ Return(m)
        \/ \E p \in Hosts \ {m} : Accept(m, p) \/ AcceptDisowning(m, p) \/ RecordLoss(m, p)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

MayBeContinued(m) == isStray[m] /\ wrong[m].hasLoss /\ ~wrong[m].isMarked /\ \E p \in running : wrong[m].known[p] = "true"

\* TLC refutes this for copies: they have met all peers. recovery.md lists that as an undetected loss.
\* It also refutes it for a joiner that has met all voters, if an outsider gives the proof. That joiner sees what a reinstalled host sees.
NoStrayLogIsContinued == \A m \in Late : ~MayBeContinued(m)

AReturnRevealsAStrayLog == \A m \in Late : MayBeContinued(m) => \E p \in Late \ {m} : wrong[m].known[p] = "wrong"

\* A copy cannot tell whether it has written, so it is marked in either case.
NoTrueLogIsMarked == \A m \in Late : wrong[m].isMarked => isStray[m] \/ Copies
================================================================================

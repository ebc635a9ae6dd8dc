------------------------------ MODULE StrayLogs ------------------------------
(*
No repair continues a log from another history: docs/internals/recovery.md says the same in words.

A majority starts on the wrong directories, elects a leader, and writes. Those entries have the terms of the true ones, so Raft cannot
tell them apart. Some members then return to their true directories, and offer to repair the others.

The guards. Without any one of them TLC finds a stray log without a mark:
  stranger  A directory marks its log if a peer that it has never met proves its first loss.
  wait      It records no new peer that names a run which it lacks. It would seem to have met that peer.
  disown    It marks its log if a peer follows a run that the peer never had.

What the model leaves out:
  - Elections and repairs. An unmarked stray log counts as continued once it has a loss.
  - Restarts: all that a member knows here is on its disk. The loss and the mark are one step, although they go to two files.
  - A run is only the name of its directory. A link may work in one direction: a report and its answer are separate steps.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Members,
    Late,    \* those that start on a wrong directory
    Copies,  \* whether the wrong directories are older copies; otherwise they are empty
    Guards

ASSUME Guards \subseteq {"stranger", "wait", "disown"}

VARIABLES
    place,   \* where each member runs: "true" or "wrong"
    wrong,   \* the wrong directory of each late member
    isStray  \* history, which no member reads: whether the directory has entries of the other history

vars == <<place, wrong, isStray>>

\* A run from before the copies, which both directories of a member remember.
Shared == "shared"
Recorded(m) == {p \in Members \ {m} : wrong[m].known[p] # "none"}
Astray == {m \in Late : place[m] = "wrong"}

\* A true directory has recorded the true runs, and keeps them: see Witness.tla.
NamesMissingRun(p, m) == place[p] = "true" /\ ~wrong[m].hasLoss
Doubts(m, p) == wrong[m].known[p] \notin {"none", Shared, place[p]}

Init ==
    /\ place = [m \in Members |-> IF m \in Late THEN "wrong" ELSE "true"]
    /\ wrong = [m \in Late |-> [known |-> [p \in Members |-> IF Copies THEN Shared ELSE "none"], hasLoss |-> FALSE, isMarked |-> FALSE]]
    /\ isStray = [m \in Late |-> FALSE]

\* Class: none
Return(m) == place' = [place EXCEPT ![m] = "true"] /\ UNCHANGED <<wrong, isStray>>

\* Class: PromiseLedger
Accept(m, p) ==
    /\ ~Doubts(m, p)
    /\ "wait" \in Guards /\ wrong[m].known[p] = "none" => ~NamesMissingRun(p, m)
    /\ wrong' = [wrong EXCEPT ![m].known[p] = place[p]]
    /\ UNCHANGED <<place, isStray>>

\* The peer p has returned. It follows its wrong run, because m admits a loss.
\* Class: PromiseLedger
AcceptDisowning(m, p) ==
    /\ Doubts(m, p) /\ place[p] = "true" /\ wrong[m].hasLoss
    /\ wrong' = [wrong EXCEPT ![m].known[p] = "true", ![m].isMarked = @ \/ ("disown" \in Guards /\ (Copies \/ isStray[m]))]
    /\ UNCHANGED <<place, isStray>>

\* Class: none
Write(S) ==
    /\ 2 * Cardinality(S) > Cardinality(Members)
    /\ \A m \in S : ~wrong[m].hasLoss /\ \A p \in S \ {m} : wrong[m].known[p] = "wrong"
    /\ isStray' = [m \in Late |-> isStray[m] \/ m \in S]
    /\ UNCHANGED <<place, wrong>>

\* A member marks only a log with entries. An empty directory has those only if it is stray.
\* Class: LossCheck
RecordLoss(m, p) ==
    /\ NamesMissingRun(p, m) /\ ~Doubts(m, p)
    /\ wrong' = [wrong EXCEPT ![m].hasLoss = TRUE,
                              ![m].isMarked = "stranger" \in Guards /\ ~Copies /\ isStray[m] /\ Recorded(m) # {} /\ p \notin Recorded(m)]
    /\ UNCHANGED <<place, isStray>>

Next ==
    \/ \E S \in SUBSET Astray : Write(S)
    \/ \E m \in Astray :
        \/ Return(m)
        \/ \E p \in Members \ {m} : Accept(m, p) \/ AcceptDisowning(m, p) \/ RecordLoss(m, p)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

MayBeContinued(m) == isStray[m] /\ wrong[m].hasLoss /\ ~wrong[m].isMarked

\* TLC refutes this for copies: they have met all peers. ADR 5 lists that as an undetected loss.
NoStrayLogIsContinued == \A m \in Late : ~MayBeContinued(m)

AReturnRevealsAStrayLog == \A m \in Late : MayBeContinued(m) => \E p \in Late \ {m} : wrong[m].known[p] = "wrong"
================================================================================

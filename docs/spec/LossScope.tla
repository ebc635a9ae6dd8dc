------------------------------ MODULE LossScope ------------------------------
(*
Which groups a loss of data covers, on hosts that live long.

Groups move away from their founders, split, and are created after a loss. Disks are replaced in turn, and a program may start any group
with its first configuration at any time. Binding.tla has the elections and the repair of one group in detail.

The guards. Without any one of them TLC finds a leader that lacks a committed entry:
  keep      Only a committed entry ends a loss. It does not end because the other founders do not remember the group.
  remember  A host remembers for good that it has lost data. Each group that begins there later has a loss, unless it is provably new.
  stored    A loss covers all groups on the disk, also those that do not run.
  parent    A split proves that its child is new only if the parent has no loss on this host.
  once      The program declares a group new only when it creates the group, and not at each start.
  witness   A member exchanges votes only with peers that have answered its question about lost data.
  host      A promise that one group lacks is a loss in all groups of the host.
  founder   The proof of a loss is durable also where the member takes itself for the only voter, as a sole founder does on a new disk.

What the model leaves out:
  - An election and the commit of one entry are one step. So each log is a prefix of the committed entries, and a number stands for it.
  - One host at a time has a loss that it has not noticed. Each peer that runs one of its groups knows its earlier run, and it votes
    alone in no group meanwhile. recovery.md lists the losses that go unnoticed otherwise.
  - The program spares a group in which the disk shows an only voter, until a peer of that group proves the loss. That is listed too.
  - Generations: each counts as a group of its own. RecoveryInPlace.tla keeps them apart.
*)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS
    Founders,    \* the first voters of each group
    Successors,  \* the voters after a move
    Splits,      \* whether the parent may split
    Copies,      \* whether a disk may return as an older copy, and not only empty
    Guards, LogMax, LossesMax

ASSUME Guards \subseteq {"keep", "remember", "stored", "parent", "once", "witness", "host", "founder"}

Hosts == Founders \cup Successors
Groups == IF Splits THEN {"parent", "child"} ELSE {"parent"}
Unknown == -1

VARIABLES
    log,        \* for each host and group, the number of entries, or Unknown
    lost,       \* for each host, the groups with a recorded loss
    past,       \* for each host: "whole", "unnoticed" or "lost"
    losses,
    \* History, which no host reads:
    committed,  \* for each group, its entries
    forked      \* whether a leader has lacked a committed entry

vars == <<log, lost, past, losses, committed, forked>>

Has(g, index, kind) == \E i \in 1..index : committed[g][i] = kind
Voters(h, g) == IF Has(g, log[h][g], "move") THEN Successors ELSE Founders
Exists(g) == g = "parent" \/ Has("parent", Len(committed["parent"]), "split")
Stored(h) == {g \in Groups : log[h][g] # Unknown}

(* A host that has not noticed its loss has answers only from hosts that do not run the group. *)
Votes(h, g, quorum) ==
    /\ g \in Stored(h) \ lost[h]
    /\ past[h] = "unnoticed" => "witness" \notin Guards /\ quorum # {h}

Quorums(l, g) == {Q \in SUBSET Voters(l, g) :
    /\ l \in Q /\ 2 * Cardinality(Q) > Cardinality(Voters(l, g))
    /\ \A h \in Q : Votes(h, g, Q) /\ log[h][g] <= log[l][g]}

(* The hosts S get the log of g up to the index, and apply it. A founder creates the child when it applies the split. *)
Deliver(S, g, entries, index) ==
    LET creates(h) == /\ h \in S \cap Founders /\ \E i \in (log[h][g] + 1)..index : entries[i] = "split"
                      /\ "child" \notin Stored(h) IN
    /\ log' = [h \in Hosts |-> [k \in Groups |-> IF k = g /\ h \in S THEN index ELSE IF k = "child" /\ creates(h) THEN 0 ELSE log[h][k]]]
    /\ lost' = [h \in Hosts |-> IF creates(h) /\ g \in lost[h] /\ "parent" \in Guards THEN lost[h] \cup {"child"} ELSE lost[h]]

Init ==
    /\ log = [h \in Hosts |-> [g \in Groups |-> Unknown]]
    /\ lost = [h \in Hosts |-> {}]
    /\ past = [h \in Hosts |-> "whole"]
    /\ committed = [g \in Groups |-> <<>>]
    /\ losses = 0 /\ forked = FALSE

------------------------------------------------------------------------------------------------------------------------------------------
(* Groups *)

(* The program starts a group that the disk does not know, as a founder or to join it. *)
\* Class: LossScope
Begin(h, g) ==
    /\ Exists(g) /\ g \notin Stored(h)
    /\ log' = [log EXCEPT ![h][g] = 0]
    /\ lost' = [lost EXCEPT ![h] = IF past[h] = "lost" THEN @ \cup {g} ELSE @]
    /\ UNCHANGED <<past, losses, committed, forked>>

(* Only its creator knows that the group has never run: the program, or a survivor that begins a generation by a recovery in place. *)
\* Class: LossScope
DeclareNew(h) ==
    /\ h \in Founders /\ log[h]["parent"] <= 0
    /\ "once" \in Guards => committed["parent"] = <<>>
    /\ log' = [log EXCEPT ![h]["parent"] = 0]
    /\ lost' = [lost EXCEPT ![h] = @ \ {"parent"}]
    /\ UNCHANGED <<past, losses, committed, forked>>

(* A quorum elects l, and commits an entry. *)
\* Class: MessageFilter
Commit(l, g, kind) == \E Q \in Quorums(l, g) :
    /\ log[l][g] < LogMax
    /\ kind = "move" => Voters(l, g) # Successors
    /\ kind = "split" => Splits /\ ~Exists("child")
    /\ IF log[l][g] < Len(committed[g])
       THEN forked' = TRUE /\ UNCHANGED <<log, lost, committed>>
       ELSE /\ committed' = [committed EXCEPT ![g] = Append(@, kind)]
            /\ Deliver(Q, g, committed'[g], log[l][g] + 1)
            /\ UNCHANGED forked
    /\ UNCHANGED <<past, losses>>

Lags(h, l, g) == g \in Stored(h) /\ h \in Voters(l, g) /\ log[h][g] < log[l][g]

\* Class: LossScope
Replay(l, h, g) ==
    /\ Lags(h, l, g) /\ Deliver({h}, g, committed[g], log[l][g])
    /\ UNCHANGED <<past, losses, committed, forked>>

(* The member does not see a split that the snapshot covers. *)
\* Class: Snapshots
InstallSnapshot(l, h, g) ==
    /\ Lags(h, l, g) /\ log' = [log EXCEPT ![h][g] = log[l][g]]
    /\ UNCHANGED <<lost, past, losses, committed, forked>>

------------------------------------------------------------------------------------------------------------------------------------------
(* Losses *)

\* Class: none
LoseData(h) ==
    /\ losses < LossesMax /\ \A p \in Hosts : past[p] # "unnoticed"
    /\ \E left \in [Groups -> IF Copies THEN Unknown..LogMax ELSE {Unknown}] :
        /\ \A g \in Groups : left[g] <= log[h][g]
        /\ log' = [log EXCEPT ![h] = left]
    /\ lost' = [lost EXCEPT ![h] = {}]
    /\ past' = [past EXCEPT ![h] = "unnoticed"]
    /\ losses' = losses + 1
    /\ UNCHANGED <<committed, forked>>

(* A peer names a run that the disk does not remember. *)
\* Class: LossCheck
Notice(h) == \E running \in SUBSET Stored(h) :
    /\ past[h] = "unnoticed"
    /\ past' = [past EXCEPT ![h] = "lost"]
    /\ lost' = [lost EXCEPT ![h] = IF "stored" \in Guards THEN Stored(h) ELSE running]
    /\ UNCHANGED <<log, losses, committed, forked>>

(* The copy of a running disk remembers the last run. Only a promise in some group g gives it away. *)
\* Class: LossCheck
NoticeCopy(h, g) ==
    /\ Copies /\ past[h] = "unnoticed" /\ g \in Stored(h) /\ log[h][g] < Len(committed[g])
    /\ past' = [past EXCEPT ![h] = IF "host" \in Guards THEN "lost" ELSE "whole"]
    /\ lost' = [lost EXCEPT ![h] = IF "host" \in Guards THEN Stored(h) ELSE {g}]
    /\ UNCHANGED <<log, losses, committed, forked>>

\* Class: MemberRecord
Restart(h) ==
    /\ past[h] = "lost"
    /\ past' = [past EXCEPT ![h] = IF "remember" \in Guards THEN @ ELSE "whole"]
    /\ lost' = [lost EXCEPT ![h] = {g \in @ : "founder" \in Guards \/ Voters(h, g) # {h}}]
    /\ UNCHANGED <<log, losses, committed, forked>>

EndLoss(h, g) ==
    /\ g \in lost[h] /\ lost' = [lost EXCEPT ![h] = @ \ {g}]
    /\ UNCHANGED <<log, past, losses, committed, forked>>

(* A quorum of the others commits the entry that names the loss, and h applies it. *)
\* Class: VotingRight
Repair(l, h, g) == h \in Voters(l, g) /\ log[h][g] = log[l][g] /\ Quorums(l, g) # {} /\ EndLoss(h, g)

(* The rule that "keep" forbids: none of the other founders has seen an election, so the group must be new. *)
\* Class: none
Withdraw(h, g) ==
    /\ "keep" \notin Guards /\ h \in Founders
    /\ \A p \in Founders : log[p][g] <= 0 /\ past[p] # "unnoticed"
    /\ EndLoss(h, g)

Next == \E h \in Hosts :
    \/ DeclareNew(h) \/ LoseData(h) \/ Notice(h) \/ Restart(h)
    \/ \E g \in Groups :
        \/ Begin(h, g) \/ NoticeCopy(h, g) \/ Withdraw(h, g)
        \/ \E kind \in {"write", "move", "split"} : Commit(h, g, kind)
        \/ \E l \in Hosts : Replay(l, h, g) \/ InstallSnapshot(l, h, g) \/ Repair(l, h, g)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

NothingCommittedIsLost == ~forked

(* A weaker promise, to find the runs in which only one of the present voters has ever lost data. *)
OneLossIsHarmless == forked => \E g \in Groups :
    ~Has(g, Len(committed[g]), "move") \/ Cardinality({h \in Successors : past[h] # "whole"}) > 1

(* TLC must refute these two: a group can begin, and a child too, after every founder has lost data. *)
BeginsAfterLosses(g) == committed[g] = <<>> /\ \A h \in Founders : past[h] = "lost" /\ Quorums(h, g) # {}
NoGroupBeginsAfterLosses == ~BeginsAfterLosses("parent")
NoChildBeginsAfterLosses == ~BeginsAfterLosses("child")

(* For TLC: the hosts that leave differ only by what they do, and so do those that stay, and those that come. *)
Symmetry == UNION {Permutations(S) : S \in {Founders \ Successors, Founders \cap Successors, Successors \ Founders} \ {{}}}
================================================================================

------------------------------- MODULE Binding -------------------------------
(*
A repair binds a member to its new log.

Several processes run as the member A, each on a disk of its own. Any of them may act at any time, and any link may be cut. So the model
covers a replaced process that returns, a start on an empty directory and then on the true one, and a second wipe during a repair.

The demotion names the token of one loss. Its index becomes the ID of that log; a log without a repair has the ID 0. A member counts only
the log that its applied entries bind. So Raft sees two servers: the demotion removes the old one, and the promotion adds the new one.

The guards. Without any one of them TLC refutes an invariant:
  bind     A vote or acknowledgement does not count if its log's ID is below the binding.
  view     Nor does it count if that ID is beyond the entries that the receiver has applied.
  yield    A process that applies a binding of another log has lost data.
  abstain  A process that has lost data does not vote, and its acknowledgements count only for its catch-up.
  token    Only the demotion that names its token ends a loss.
  role     The demotion records the former role, and a later binding keeps it.
  report   The leader promotes a member only once that member reports the end of its loss.

What the model leaves out:
  - Each new disk knows of its loss, and no disk is a copy. Recovery.tla has the detection.
  - An election is one step. The receiver of a message knows the log of its sender.
  - A process with a loss takes the leader's log at any time. In the program it waits for its demotion, and then takes a snapshot.
    Directories.tla has that, and what becomes of its old data.
  - There are no other changes of membership.
  - Liveness: BindingLiveness.tla has it. Promotion.tla has the catch-up.
*)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    A,         \* the member with several processes, and its first process
    Spares,    \* its processes on new disks
    Others,    \* the other members, with one process each
    Guards, TermMax, LogMax

ASSUME Guards \subseteq {"bind", "view", "yield", "abstain", "token", "role", "report"}

OfA == {A} \cup Spares
Processes == OfA \cup Others
Members == {A} \cup Others
MemberOf(p) == IF p \in OfA THEN A ELSE p

VARIABLES
    term, log, commit,
    applied,    \* a change of membership is in force once it is applied
    leads,
    acked,      \* for each leader, how far the log of each member matches
    lost,       \* the processes that have lost data; each is its own token
    logId,
    committed   \* history, which no process reads: the committed entries, each with the term of its commit

vars == <<term, log, commit, applied, leads, acked, lost, logId, committed>>

Max(a, b) == IF a > b THEN a ELSE b
Last(s) == s[Len(s)]
NoAcks == [m \in Members |-> 0]

(* Each entry has the membership after it: whether A votes, its binding, and whether the group owes it a promotion. *)
First == [term |-> 1, votes |-> TRUE, bound |-> 0, token |-> A, owed |-> FALSE]
View(p) == log[p][applied[p]]
Voters(p) == IF View(p).votes THEN Members ELSE Others
IsMajority(S, p) == 2 * Cardinality(S \cap Voters(p)) > Cardinality(Voters(p))
IsUpToDate(one, other) ==
    \/ Last(one).term > Last(other).term
    \/ Last(one).term = Last(other).term /\ Len(one) >= Len(other)

MayVote(p) == p \notin lost \/ "abstain" \notin Guards

(* Whether the candidate or leader l counts the process p. *)
Counts(l, p) ==
    \/ p \in Others
    \/ /\ MayVote(p)
       /\ "bind" \in Guards => logId[p] >= View(l).bound
       /\ "view" \in Guards => logId[p] <= applied[l]

Init ==
    /\ term = [p \in Processes |-> 1] /\ log = [p \in Processes |-> <<First>>]
    /\ commit = [p \in Processes |-> 1] /\ applied = [p \in Processes |-> 1]
    /\ \E m \in Members : leads = {m}
    /\ acked = [p \in Processes |-> NoAcks]
    /\ lost = Spares /\ logId = [p \in Processes |-> 0]
    /\ committed = <<[entry |-> First, term |-> 1]>>

Propose(l, entry) == Len(log[l]) < LogMax /\ log' = [log EXCEPT ![l] = Append(@, entry)]

\* Class: Election
Elect(c, reachable) == \E Q \in SUBSET {p \in reachable : MemberOf(p) # MemberOf(c)} :
    LET next == term[c] + 1
        all == Q \cup {c} IN
    /\ MayVote(c) /\ applied[c] = commit[c] /\ MemberOf(c) \in Voters(c) /\ next <= TermMax
    /\ \A p \in Q : MemberOf(p) \in Voters(c) /\ Counts(c, p) /\ term[p] < next /\ IsUpToDate(log[c], log[p])
    /\ IsMajority({MemberOf(p) : p \in all}, c)
    /\ term' = [p \in Processes |-> IF p \in all THEN next ELSE term[p]]
    /\ leads' = (leads \ Q) \cup {c}
    /\ acked' = [p \in Processes |-> IF p \in all THEN NoAcks ELSE acked[p]]
    /\ Propose(c, [Last(log[c]) EXCEPT !.term = next])
    /\ UNCHANGED <<commit, applied, lost, logId, committed>>

(* Before the promotion, the repair's own entries stand for the commands of its leader. *)
\* Class: Proposals
Command(l) ==
    /\ l \in leads /\ applied[l] = Len(log[l]) /\ View(l).votes /\ (l \in OfA \/ View(l).bound # 0)
    /\ Propose(l, View(l))
    /\ UNCHANGED <<term, commit, applied, leads, acked, lost, logId, committed>>

(* The leader cannot choose which process of A gets its entries. *)
\* Class: PeerLog
Replicate(l, p) ==
    LET counts == Counts(l, p) \/ (p \in lost /\ ~View(l).votes /\ View(l).token = p) IN
    /\ l \in leads /\ MemberOf(p) # MemberOf(l) /\ term[p] <= term[l] /\ commit[p] <= Len(log[l])
    /\ term' = [term EXCEPT ![p] = term[l]] /\ log' = [log EXCEPT ![p] = log[l]]
    /\ commit' = [commit EXCEPT ![p] = Max(@, commit[l])]
    /\ leads' = leads \ {p}
    /\ acked' = [acked EXCEPT ![p] = NoAcks, ![l][MemberOf(p)] = IF counts THEN Len(log[l]) ELSE @]
    /\ UNCHANGED <<applied, lost, logId, committed>>

\* Class: Raft
Advance(l) == \E i \in (commit[l] + 1)..Len(log[l]) :
    /\ l \in leads /\ log[l][i].term = term[l]
    /\ IsMajority({MemberOf(l)} \cup {m \in Members : acked[l][m] >= i}, l)
    /\ commit' = [commit EXCEPT ![l] = i]
    /\ committed' = [k \in 1..Max(i, Len(committed)) |->
            IF k <= Len(committed) THEN committed[k] ELSE [entry |-> log[l][k], term |-> term[l]]]
    /\ UNCHANGED <<term, log, applied, leads, acked, lost, logId>>

(* A new binding resets the leader's progress of A. It ends the loss that it names, and begins one in each other process of A. *)
\* Class: VotingRight
Apply(p) ==
    LET next == log[p][commit[p]]
        isNew == next.bound # View(p).bound
        isOwn == isNew /\ p \in lost /\ (next.token = p \/ "token" \notin Guards)
        yields == isNew /\ p \in OfA /\ "yield" \in Guards IN
    /\ applied[p] < commit[p] /\ applied' = [applied EXCEPT ![p] = commit[p]]
    /\ lost' = IF isOwn THEN lost \ {p} ELSE IF yields THEN lost \cup {p} ELSE lost
    /\ logId' = [logId EXCEPT ![p] = IF isOwn THEN next.bound ELSE @]
    /\ leads' = IF isNew /\ p \in OfA THEN leads \ {p} ELSE leads
    /\ acked' = [acked EXCEPT ![p][A] = IF isNew THEN 0 ELSE @]
    /\ UNCHANGED <<term, log, commit, committed>>

(* One change at a time, and none before the leader has committed in its term (Raft thesis 4.1). *)
MayChange(l) == l \in leads \cap Others /\ applied[l] = Len(log[l])

\* Class: Rejoin
Demote(l, p) ==
    /\ MayChange(l) /\ p \in lost /\ View(l).token # p
    /\ Propose(l, [View(l) EXCEPT !.votes = FALSE, !.bound = Len(log[l]) + 1, !.token = p,
                                  !.owed = View(l).votes \/ (@ /\ "role" \in Guards)])
    /\ UNCHANGED <<term, commit, applied, leads, acked, lost, logId, committed>>

\* Class: Rejoin
Promote(l) ==
    /\ MayChange(l) /\ View(l).owed
    /\ "report" \in Guards => \E p \in OfA \ lost : logId[p] = View(l).bound
    /\ Propose(l, [View(l) EXCEPT !.votes = TRUE, !.owed = FALSE])
    /\ UNCHANGED <<term, commit, applied, leads, acked, lost, logId, committed>>

Next == \E p \in Processes :
    \/ Elect(p, Processes) \/ Command(p) \/ Advance(p) \/ Apply(p) \/ Promote(p)
    \/ \E q \in Processes : Replicate(p, q) \/ Demote(p, q)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

OneLeaderATerm == \A p, q \in leads : term[p] = term[q] => p = q

NothingCommittedIsLost == \A p \in Processes : \A i \in 1..Len(committed) :
    (i <= commit[p] \/ (p \in leads /\ term[p] > committed[i].term)) => i <= Len(log[p]) /\ log[p][i] = committed[i].entry

(* Peers could not tell two such logs apart, and would count both. *)
OneLogAnId == \A p, q \in OfA \ lost : logId[p] = logId[q] => p = q

(* No wipe makes the group forget that A must vote again. *)
TheRoleIsKept == Last(committed).entry.votes \/ Last(committed).entry.owed

(* A voter that still has its loss would need a second repair after a restart, which a group of two cannot make. *)
APromotedLogVotes == Last(committed).entry.votes => \E p \in OfA \ lost : logId[p] = Last(committed).entry.bound

(* For TLC: an action constraint that keeps the models with a second wipe small. *)
AppliesAtOnce == applied # commit => applied' # applied

Symmetry == Permutations(Others) \cup Permutations(Spares)
================================================================================

------------------------------- MODULE Recovery -------------------------------
(*
Changes of membership, and how a member detects that it has lost data.

The repair here is simpler than the program's: its promotion ends the loss, and it binds no log. The releases up to 0.5.0 logged such
repairs. Binding.tla has the program's bindings, and Directories.tla shows why its repair continues no log.

A vote and an acknowledgement are promises (Raft thesis 3.6, 3.8). A member whose disk was wiped, damaged or put back to an older copy does
not remember all of its promises. It must make no new ones before the leader has made it a learner, and then a voter again.

As in etcd, a change of membership is in force on a member once that member has applied it. That may be late, and a crash may undo it.

The guards. Without any one of them TLC finds two leaders of a term, a committed entry that is lost, or a group that elects nobody:
  ask       After each start a member is ASKING, and votes only once no peer knows a run that its disk does not remember.
  record    A peer records the run before it answers.
  damage    A member that finds its log damaged records a loss. It does not go on with the intact part.
  abstain   A member in LOST_DATA does not vote.
  discount  A leader does not count its acknowledgements while it is a voter.
  token     Only the change that names this loss ends it. An old change of the same kind does not.
  batch     A member writes new entries and the commit index that came with them at once.
  tell      A candidate and the voters that it asks tell each other what is committed.
  withhold  A member that does not vote acknowledges nothing to a peer that may still have an older report of the group.
  redraw    Each start of a group draws a new token, also within one run of its host.

What the model leaves out:
  - An action reads one member and changes another, as a message does that arrives at once. A message that is lost is an action that does
    not happen. Votes and acknowledgements still count after their sender has lost its disk.
  - A member has one process, and a replaced disk never returns. This repair is not safe otherwise.
  - A peer records each new run at once. Witness.tla has the runs that are provisional.
  - All running peers answer a member that asks. The program waits only a moment for those beyond a majority, unless the
    directory is new (Directories.tla) or the peer's release is too old (OlderPeers.tla).
  - An older copy is from an earlier run. The program also finds most copies from the same run, by the promises that peers remember.
  - There is one group. Groups share only the runs of their hosts, and each asks for itself. LossScope.tla has groups that move and split.
  - A change adds or takes one voter. There are no joint configurations and no snapshots, and no member begins a group alone.
*)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Members,     \* voters and learners
    Nobody,
    Faults,      \* some of "crash", "wipe", "copy", "damage", "restart", "discard"
    Guards,      \* those that hold
    Calms,       \* whether the faults may end, for the property SomebodyLeads
    Commands,    \* whether clients propose commands behind a change that is not committed yet
    TermMax, LogMax, FaultsMax,
    ChangesMax   \* by an operator; those of a recovery do not count

ASSUME Guards \subseteq {"ask", "record", "damage", "abstain", "discount", "token", "batch", "tell", "withhold", "redraw"}

VARIABLES
    disk,       \* what is durable at each member
    state,      \* ASKING, VOTING or LOST_DATA, as in the class VotingRight
    applied,    \* the index of the last entry that each member has applied
    votes,      \* that a candidate has in its term
    leads,      \* whether a member leads its term
    acked,      \* how far the log of each member matches, as a leader knows
    drawn,      \* the token of each member's last start of the group
    unaware,    \* for each member, the peers that still have a report of its earlier start, and would count it
    copy,       \* of a disk, made before its member was started last
    calm,       \* empty while there are faults; then the members that run and are connected for good
    faults, changes,
    \* History, which no member reads:
    committed,  \* the entries that were ever committed, by index
    lostIn      \* the start that began with a member's last loss; 0 if it has had none

volatile == <<state, applied, votes, leads, acked>>
world == <<copy, calm, faults, lostIn, drawn, unaware>>
vars == <<disk, volatile, world, changes, committed>>

Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(a, b) == IF a < b THEN a ELSE b
Last(log) == log[Len(log)]
IsMajority(S, V) == 2 * Cardinality(S \cap V) > Cardinality(V)
IsUpToDate(one, other) ==
    \/ Last(one).term > Last(other).term
    \/ Last(one).term = Last(other).term /\ Len(one) >= Len(other)

(* Each entry names the voters; the others are learners. An entry that ends a recovery has the token of the loss, else 0. *)
Entry(term, voters, token) == [term |-> term, voters |-> voters, token |-> token]

(* The first entry comes from a member's flags. Each start has a number of its own, which names its run and is its token. *)
Blank == [term |-> 1, vote |-> Nobody, log |-> <<Entry(1, Members, 0)>>, commit |-> 1,
          runs |-> {}, hasLoss |-> FALSE, known |-> [p \in Members |-> 0]]
NoCopy == [of |-> Nobody, disk |-> Blank]
NoAcks == [p \in Members |-> 0]

Run(m) == Max(disk[m].runs)
Voters(m) == disk[m].log[applied[m]].voters
Commit(m) == Max({applied[m], disk[m].commit})
Running == IF calm = {} THEN Members ELSE calm
Doubts(p, m) == disk[p].known[m] \notin disk[m].runs \cup {0}

(* Whether the entries of the log up to the index end the present loss of m. *)
Promotes(log, index, m) == \E i \in 1..index :
    IF "token" \in Guards THEN log[i].token = drawn[m] ELSE log[i].token # 0

MayVote(m) ==
    \/ state[m] = "VOTING"
    \/ state[m] = "ASKING" /\ "ask" \notin Guards
    \/ state[m] = "LOST_DATA" /\ "abstain" \notin Guards
MayCampaign(m) == MayVote(m) /\ ~leads[m] /\ applied[m] = Commit(m) /\ m \in Voters(m)
Counts(l, m) ==
    \/ state[m] = "VOTING"
    \/ l \in unaware[m] /\ "withhold" \notin Guards
    \/ /\ l \notin unaware[m] /\ state[m] = "LOST_DATA"
       /\ (m \notin Voters(l) \/ Promotes(disk[l].log, applied[l], m) \/ "discount" \notin Guards)

Init ==
    LET leader == CHOOSE m \in Members : TRUE IN
    /\ disk = [m \in Members |-> [Blank EXCEPT !.vote = leader, !.runs = {1}, !.known = [p \in Members |-> 1]]]
    /\ state = [m \in Members |-> "VOTING"]
    /\ applied = [m \in Members |-> 1]
    /\ votes = [m \in Members |-> {}]
    /\ leads = [m \in Members |-> m = leader]
    /\ acked = [m \in Members |-> NoAcks]
    /\ copy = NoCopy /\ calm = {} /\ faults = 0 /\ changes = 0
    /\ drawn = [m \in Members |-> 1] /\ unaware = [m \in Members |-> {}]
    /\ committed = Blank.log
    /\ lostIn = [m \in Members |-> 0]

------------------------------------------------------------------------------------------------------------------------------------------
(* Raft *)

Follow(m) ==
    /\ votes' = [votes EXCEPT ![m] = {}]
    /\ leads' = [leads EXCEPT ![m] = FALSE]

Write(m, log, commit) == [disk[m] EXCEPT !.log = log, !.commit = IF "batch" \in Guards THEN commit ELSE @]

Propose(l, voters, token) ==
    /\ Len(disk[l].log) < LogMax
    /\ disk' = [disk EXCEPT ![l] = Write(l, Append(@.log, Entry(@.term, voters, token)), Commit(l))]

\* Class: Election
Campaign(m) ==
    /\ MayCampaign(m) /\ disk[m].term < TermMax
    /\ disk' = [disk EXCEPT ![m].term = @ + 1, ![m].vote = m]
    /\ votes' = [votes EXCEPT ![m] = {m}]
    /\ UNCHANGED <<state, applied, leads, acked, world, changes, committed>>

\* Class: Election
Vote(m, c) ==
    /\ MayVote(m) /\ votes[c] # {} /\ m \in Voters(c) \ votes[c]
    /\ \/ disk[m].term < disk[c].term
       \/ disk[m].term = disk[c].term /\ disk[m].vote = Nobody
    /\ IsUpToDate(disk[c].log, disk[m].log)
    /\ disk' = [disk EXCEPT ![m].term = disk[c].term, ![m].vote = c]
    /\ votes' = [votes EXCEPT ![c] = @ \cup {m}, ![m] = {}]
    /\ leads' = [leads EXCEPT ![m] = FALSE]
    /\ acked' = [acked EXCEPT ![m] = NoAcks]
    /\ UNCHANGED <<state, applied, world, changes, committed>>

\* Class: Election
Win(m) ==
    /\ IsMajority(votes[m], Voters(m))
    /\ Propose(m, Last(disk[m].log).voters, 0)
    /\ leads' = [leads EXCEPT ![m] = TRUE]
    /\ votes' = [votes EXCEPT ![m] = {}]
    /\ UNCHANGED <<state, applied, acked, world, changes, committed>>

(* The follower takes the leader's log and commit index, and answers. It applies the entries later. *)
\* Class: MessageFilter
Replicate(l, m) ==
    LET term == disk[l].term
        log == disk[l].log
        commit == Max({Commit(m), Commit(l)})
        written == IF log = disk[m].log THEN [disk[m] EXCEPT !.commit = commit] ELSE Write(m, log, commit) IN
    /\ l # m /\ leads[l] /\ disk[m].term <= term /\ Commit(m) <= Len(log)
    /\ disk' = [disk EXCEPT ![m] = [written EXCEPT !.term = term, !.vote = IF disk[m].term < term THEN Nobody ELSE @]]
    /\ acked' = [acked EXCEPT ![m] = NoAcks, ![l][m] = IF Counts(l, m) THEN Len(log) ELSE @]
    /\ Follow(m)
    /\ UNCHANGED <<state, applied, world, changes, committed>>

(* The leader commits by the voters that it has applied, and applies at once. Its disk has the commit index only with its next entry. *)
\* Class: Raft
Advance(l) == \E i \in (applied[l] + 1)..Len(disk[l].log) :
    LET log == disk[l].log
        stays == l \in log[i].voters IN
    /\ leads[l] /\ log[i].term = disk[l].term
    /\ IsMajority({l} \cup {m \in Members : acked[l][m] >= i}, Voters(l))
    /\ applied' = [applied EXCEPT ![l] = i]
    /\ committed' = committed \o SubSeq(log, Len(committed) + 1, i)
    /\ leads' = [leads EXCEPT ![l] = stays]
    /\ acked' = [acked EXCEPT ![l] = IF stays THEN @ ELSE NoAcks]
    /\ UNCHANGED <<disk, state, votes, world, changes>>

\* Class: VotingRight
Apply(m) ==
    LET recovers == state[m] = "LOST_DATA" /\ Promotes(disk[m].log, disk[m].commit, m) IN
    /\ applied[m] < disk[m].commit
    /\ applied' = [applied EXCEPT ![m] = disk[m].commit]
    /\ disk' = [disk EXCEPT ![m].hasLoss = @ /\ ~recovers]
    /\ state' = [state EXCEPT ![m] = IF recovers THEN "VOTING" ELSE @]
    /\ UNCHANGED <<votes, leads, acked, world, changes, committed>>

(* In a vote or a pre-vote, granted or not, m hears from p what is committed. A candidate that learns something begins anew. *)
\* Class: Election
Tell(p, m) ==
    LET i == Min(Commit(p), Len(disk[m].log)) IN
    /\ "tell" \in Guards /\ ~leads[m]
    /\ \/ MayCampaign(m) /\ p \in Voters(m)
       \/ MayCampaign(p) /\ m \in Voters(p)
    /\ i > Commit(m) /\ disk[m].log[i].term = disk[p].log[i].term
    /\ disk' = [disk EXCEPT ![m].commit = i]
    /\ Follow(m)
    /\ UNCHANGED <<state, applied, acked, world, changes, committed>>

(* One change at a time, and none before the leader has committed in its term (Raft thesis 4.1). *)
MayChange(l) == leads[l] /\ applied[l] = Len(disk[l].log)

\* Class: MembershipCalls
Change(l, m) ==
    /\ MayChange(l) /\ changes < ChangesMax /\ Voters(l) # {m}
    /\ Propose(l, IF m \in Voters(l) THEN Voters(l) \ {m} ELSE Voters(l) \cup {m}, 0)
    /\ changes' = changes + 1
    /\ UNCHANGED <<volatile, world, committed>>

(* A leader that gives up its vote may then have the longest log, and refuse the only candidate. *)
\* Class: Proposals
Command(l) ==
    /\ Commands /\ leads[l] /\ ~MayChange(l)
    /\ Propose(l, Last(disk[l].log).voters, 0)
    /\ UNCHANGED <<volatile, world, changes, committed>>

------------------------------------------------------------------------------------------------------------------------------------------
(* Recovery *)

(* The peers say which run of m they know, and who votes: that may have changed while m was down. *)
\* Class: LossCheck
Ask(m) ==
    LET peers == Running \ {m}
        isLost == \E p \in peers : Doubts(p, m)
        informed == {m} \cup {p \in peers : m \in Voters(p)}
        newest == CHOOSE p \in informed : \A q \in informed : applied[q] <= applied[p] IN
    /\ state[m] = "ASKING" /\ applied[m] = Commit(m)
    /\ isLost \/ IsMajority(Running, Voters(newest))
    /\ state' = [state EXCEPT ![m] = IF isLost THEN "LOST_DATA" ELSE "VOTING"]
    /\ disk' = [p \in Members |->
            IF p = m THEN [disk[m] EXCEPT !.hasLoss = isLost]
            ELSE IF p \in peers /\ "record" \in Guards THEN [disk[p] EXCEPT !.known[m] = Run(m)]
            ELSE disk[p]]
    /\ UNCHANGED <<applied, votes, leads, acked, world, changes, committed>>

(* A page of m reaches p, and p confirms it. *)
\* Class: PageSender
Confirm(p, m) ==
    /\ p \in unaware[m]
    /\ unaware' = [unaware EXCEPT ![m] = @ \ {p}]
    /\ UNCHANGED <<disk, volatile, copy, calm, faults, lostIn, drawn, changes, committed>>

(*
The leader makes a member that has lost data a learner, and a voter again once it has caught up. An only voter first ends the loss; the
promotion is then an ordinary Change.
*)
\* Class: Rejoin
Rejoin(l, m) ==
    /\ MayChange(l) /\ state[m] = "LOST_DATA" /\ l \notin unaware[m] \cup {m} /\ ~Promotes(disk[l].log, applied[l], m)
    /\ IF m \in Voters(l)
       THEN Propose(l, Voters(l) \ {m}, 0)
       ELSE disk[m].log = disk[l].log /\ Propose(l, IF Voters(l) = {l} THEN {l} ELSE Voters(l) \cup {m}, drawn[m])
    /\ UNCHANGED <<volatile, world, changes, committed>>

------------------------------------------------------------------------------------------------------------------------------------------
(* Faults *)

(* The group starts on the disk d, and applies its log again. A new run introduces itself first on each connection; a page may be late. *)
StartGroup(m, d, loses, isNewRun) ==
    LET run == faults + 2 IN
    /\ faults < FaultsMax
    /\ loses => \A p \in Members \ {m} : state[p] = "VOTING" \* one member at a time
    /\ faults' = faults + 1
    /\ lostIn' = [lostIn EXCEPT ![m] = IF loses THEN run ELSE @]
    /\ disk' = [disk EXCEPT ![m] = IF isNewRun THEN [d EXCEPT !.runs = @ \cup {run}] ELSE d]
    /\ drawn' = [drawn EXCEPT ![m] = IF isNewRun \/ "redraw" \in Guards THEN run ELSE @]
    /\ unaware' = [unaware EXCEPT ![m] = IF isNewRun THEN {} ELSE Members \ {m}]
    /\ state' = [state EXCEPT ![m] = IF d.hasLoss THEN "LOST_DATA" ELSE "ASKING"]
    /\ applied' = [applied EXCEPT ![m] = 1]
    /\ acked' = [acked EXCEPT ![m] = NoAcks]
    /\ Follow(m)
    /\ UNCHANGED <<calm, changes, committed>>

Start(m, d, loses) == StartGroup(m, d, loses, TRUE)

(* The program stops the group and starts it again, while the host runs on. *)
\* Class: LifeCycle
Restart(m) == "restart" \in Faults /\ StartGroup(m, disk[m], FALSE, FALSE) /\ UNCHANGED copy

(* The same, but the program discards the group's data in between. The host records that as a loss. *)
\* Class: LifeCycle
Discard(m) ==
    /\ "discard" \in Faults /\ copy' = NoCopy
    /\ StartGroup(m, [Blank EXCEPT !.runs = disk[m].runs, !.known = disk[m].known, !.hasLoss = TRUE], TRUE, FALSE)

\* Class: none
Crash(m) ==
    /\ "crash" \in Faults /\ Start(m, disk[m], FALSE)
    /\ copy' = IF "copy" \in Faults /\ faults + 1 < FaultsMax THEN [of |-> m, disk |-> disk[m]] ELSE NoCopy

\* Class: none
Wipe(m) == "wipe" \in Faults /\ Start(m, Blank, TRUE) /\ copy' = NoCopy

(* A run that is still ASKING has promised nothing. *)
\* Class: none
RollBack(m) == copy.of = m /\ Start(m, copy.disk, state[m] # "ASKING") /\ copy' = NoCopy

(* The log is gone, with the term and the vote. The record of the runs is intact, so no peer doubts this member. *)
\* Class: WalOpener
Damage(m) ==
    /\ "damage" \in Faults /\ copy' = NoCopy
    /\ Start(m, [Blank EXCEPT !.runs = disk[m].runs, !.known = disk[m].known,
            !.hasLoss = disk[m].hasLoss \/ "damage" \in Guards], TRUE)

------------------------------------------------------------------------------------------------------------------------------------------
(* The faults end *)

(*
Some members run and are connected from now on, and nobody leads. Those of them that have lost nothing are a majority of the newest voters
that any of them knows. A learner is not asked in an election, so its knowledge counts only if it was a voter before that change.
*)
\* Class: none
Calm == \E S \in SUBSET Members :
    LET intact == {m \in S : state[m] # "LOST_DATA" /\ \A p \in S : ~Doubts(p, m)}
        heard == {m \in S : \E i \in {Commit(m), Max({1, Commit(m) - 1})} : m \in committed[i].voters} IN
    /\ Calms /\ heard # {}
    /\ IsMajority(intact, committed[Max({Commit(m) : m \in heard})].voters)
    /\ calm' = S
    /\ votes' = [m \in Members |-> {}] /\ leads' = [m \in Members |-> FALSE] /\ acked' = [m \in Members |-> NoAcks]
    /\ disk' = [m \in Members |-> [disk[m] EXCEPT !.term = 1, !.vote = Nobody]] \* Elect takes a new term: these make no difference.
    /\ UNCHANGED <<state, applied, copy, faults, lostIn, drawn, unaware, changes, committed>>

(* With pre-votes and random timeouts, a member that a majority would vote for is elected in the end. *)
\* Class: Election
Elect(m) ==
    /\ MayCampaign(m)
    /\ IsMajority({p \in calm : MayVote(p) /\ IsUpToDate(disk[m].log, disk[p].log)}, Voters(m))
    /\ leads' = [leads EXCEPT ![m] = TRUE]
    /\ UNCHANGED <<disk, state, applied, votes, acked, world, changes, committed>>

Settle == \E m \in calm :
    /\ \A p \in Members : ~leads[p]
    /\ Apply(m) \/ Ask(m) \/ Elect(m) \/ \E p \in calm : Tell(p, m)

Storm == \E m \in Members :
    \/ Campaign(m) \/ Win(m) \/ Advance(m) \/ Apply(m) \/ Ask(m) \/ Command(m)
    \/ Crash(m) \/ Wipe(m) \/ RollBack(m) \/ Damage(m) \/ Restart(m) \/ Discard(m)
    \/ \E p \in Members : Vote(m, p) \/ Replicate(p, m) \/ Tell(p, m) \/ Change(p, m) \/ Rejoin(p, m) \/ Confirm(p, m)

Next == Settle \/ (calm = {} /\ (Storm \/ Calm))

Spec == Init /\ [][Next]_vars /\ WF_vars(Settle)

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

OneLeaderATerm == \A m, n \in Members : (leads[m] /\ leads[n] /\ disk[m].term = disk[n].term) => m = n

(* No member commits another entry in the place of a committed one, and a leader has those of earlier terms. *)
NothingCommittedIsLost == \A m \in Members : \A i \in 1..Len(committed) :
    (i <= Commit(m) \/ (calm = {} /\ leads[m] /\ disk[m].term > Last(committed).term))
        => i <= Len(disk[m].log) /\ disk[m].log[i] = committed[i]

(* A member has lost promises until a change that was proposed for it since is committed. It adds no vote or voter's acknowledgement. *)
HasLostPromises(m) == lostIn[m] # 0 /\ \A i \in 1..Len(committed) : committed[i].token < lostIn[m]
LostPromisesCompleteNoQuorum == [][\A m, l \in Members : HasLostPromises(m) =>
    /\ m \notin votes'[l] \ votes[l]
    /\ m \in Voters(l) => acked'[l][m] <= acked[l][m]]_vars

SomebodyLeads == (calm # {}) ~> (\E m \in calm : leads[m])

(* For TLC: members differ only by what they do. It must not be used with SomebodyLeads. *)
Symmetry == Permutations(Members)
================================================================================

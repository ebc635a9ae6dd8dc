---------------------------- MODULE RecoveryInPlace ----------------------------
(*
One survivor goes on with a group that has lost its majority (docs/library/disasters.md and ADR 30).

The missing members may only be cut off. They then go on electing leaders and acknowledging writes, until they hear of the recovery. The
recovered group may move. The operator may recover the group again, with or without knowing of the first recovery. Programs destroy the
group, and restart with their first configuration.

The guards. Without any one of them TLC finds a violation:
  tail    The survivor keeps its whole log, also the entries that it does not know to be committed.
  best    Of the survivors that reach each other, the one with the latest log recovers.
  all     The survivor asks every host that it reaches, not only the members that it knows.
  range   A member with a log takes no message of another generation.
  rank    Two survivors of one membership never begin the same generation.
  above   A recovery begins a generation above all that its host knows.
  relay   Each host tells each other host of all recoveries that it knows, whether or not they share the group.
  record  A host stores the recoveries that it knows.
  rival   If two recoveries did not know of each other, neither is valid.
  join    A host that knows of a recovery begins no empty generation when its program restarts.
  copy    A member of an earlier generation cannot show that the survivor has lost data of the recovered one.

What the model leaves out:
  - An election, a commit, the copy of a log and a move are one step each. Recovery.tla has single votes, and members that lose data.
  - A host hears of a recovery and stores it in one step. After a crash in between, its peers tell it again.
  - Survivors with different memberships may begin the same generation. A random number tells their recoveries apart, so they are rivals.
  - Generations that the program begins on purpose (ADR 26).
*)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Members, FirstVoters, Guards, TermMax, LogMax, RecoveriesMax

VARIABLES
    term,       \* A generation owns the terms from ten times its number on.
    log,
    commit,
    role,       \* "follower", "leader", "fenced", "behind", or "empty" after the group was destroyed there
    voters,
    known,      \* The record of ValidGenerations: the recoveries that a host knows, each with those that it has replaced.
    stopped,    \* The members that were fenced, and still have that log.
    acked,      \* For each commit, the generation and the log up to there.
    reports     \* What each recovery has told its operator, and what it has kept.
vars == <<term, log, commit, role, voters, known, stopped, acked, reports>>

Max(numbers) == CHOOSE n \in numbers : \A other \in numbers : n >= other
Gen(m) == term[m] \div 10
Runs(m) == role[m] \in {"follower", "leader"}
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = SubSeq(b, 1, Len(a))
LastTerm(l) == IF l = <<>> THEN 0 ELSE l[Len(l)].term
IsAsNew(a, b) == LastTerm(a) > LastTerm(b) \/ (LastTerm(a) = LastTerm(b) /\ Len(a) >= Len(b))
Majorities(m) == {q \in SUBSET voters[m] : m \in q /\ 2 * Cardinality(q) > Cardinality(voters[m])}

(* The class Lineage. *)
Id(r) == <<r.gen, r.by>>
Newest(lineage) == Max({0} \cup {r.gen : r \in lineage})
Standing(lineage) == {r \in lineage : \A other \in lineage : Id(r) \notin other.replaces}
Admits(lineage, gen) == IF Cardinality(Standing(lineage)) > 1 /\ "rival" \in Guards THEN gen > Newest(lineage) ELSE gen >= Newest(lineage)

(* Fence.Terms. *)
Hears(m, from) == Runs(m) /\ Admits(known[m], Gen(from)) /\ (Gen(m) = Gen(from) \/ "range" \notin Guards)

(* Each generation begins with a leader, and then has up to TermMax elections or moves. *)
Init ==
    /\ term = [m \in Members |-> 0]
    /\ log = [m \in Members |-> <<>>]
    /\ commit = [m \in Members |-> 0]
    /\ role = [m \in Members |-> IF m = 2 THEN "leader" ELSE "follower"]
    /\ voters = [m \in Members |-> FirstVoters]
    /\ known = [m \in Members |-> {}]
    /\ stopped = {} /\ acked = {} /\ reports = {}

\* Class: Raft
Elect(m, q) ==
    /\ role[m] = "follower" /\ term[m] % 10 < TermMax
    /\ \A v \in q : Hears(v, m) /\ term[v] <= term[m] /\ IsAsNew(log[m], log[v])
    /\ term' = [v \in Members |-> IF v \in q THEN term[m] + 1 ELSE term[v]]
    /\ role' = [v \in Members |-> IF v = m THEN "leader" ELSE IF v \in q THEN "follower" ELSE role[v]]
    /\ UNCHANGED <<log, commit, voters, known, stopped, acked, reports>>

\* Class: Raft
Propose(m) ==
    /\ role[m] = "leader" /\ Len(log[m]) < LogMax
    /\ log' = [log EXCEPT ![m] = Append(@, [term |-> term[m], by |-> m])]
    /\ UNCHANGED <<term, commit, role, voters, known, stopped, acked, reports>>

\* Class: Fence
SeeTerm(m, from) ==
    /\ Runs(from) /\ Hears(m, from) /\ term[m] < term[from]
    /\ term' = [term EXCEPT ![m] = term[from]]
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<log, commit, voters, known, stopped, acked, reports>>

(* A member that joins asks the leader about the group, and so hears of its recoveries. *)
\* Class: Fence
Copy(m, leader) ==
    /\ role[leader] = "leader" /\ m # leader /\ Admits(known[m], Gen(leader))
    /\ \/ Runs(m) /\ term[m] = term[leader]
       \/ role[m] = "empty" /\ Gen(leader) >= Gen(m) /\ known[leader] \subseteq known[m]
    /\ term' = [term EXCEPT ![m] = term[leader]]
    /\ log' = [log EXCEPT ![m] = log[leader]]
    /\ commit' = [commit EXCEPT ![m] = commit[leader]]
    /\ voters' = [voters EXCEPT ![m] = voters[leader]]
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<known, stopped, acked, reports>>

\* Class: Raft
Commit(m, q) ==
    /\ role[m] = "leader" /\ LastTerm(log[m]) = term[m] /\ commit[m] < Len(log[m])
    /\ \A v \in q : Hears(v, m) /\ term[v] = term[m] /\ log[v] = log[m]
    /\ commit' = [commit EXCEPT ![m] = Len(log[m])]
    /\ acked' = acked \cup {[gen |-> Gen(m), log |-> log[m]]}
    /\ UNCHANGED <<term, log, role, voters, known, stopped, reports>>

(* An only voter hands the group to a member that has its log. *)
\* Class: Membership
Move(m, to) ==
    /\ role[m] = "leader" /\ voters[m] = {m} /\ term[m] % 10 < TermMax
    /\ m # to /\ Hears(to, m) /\ term[to] = term[m] /\ log[to] = log[m]
    /\ voters' = [voters EXCEPT ![m] = {to}, ![to] = {to}]
    /\ role' = [role EXCEPT ![m] = "follower", ![to] = "leader"]
    /\ term' = [term EXCEPT ![m] = @ + 1, ![to] = @ + 1]
    /\ UNCHANGED <<log, commit, known, stopped, acked, reports>>

(* A fenced member may recover too. RecoveryPlanner refuses if it reaches a majority or a valid generation that runs. The model allows
   both, since any link may be cut. *)
\* Class: DisasterRecovery
Recover(m, survivors) ==
    LET before == IF "above" \in Guards THEN Max({Gen(m), Newest(known[m])}) ELSE Gen(m)
        gen == before + 1 + (IF "rank" \in Guards THEN Cardinality({v \in voters[m] : v < m}) ELSE 0)
        lineage == known[m] \cup {[gen |-> gen, by |-> m, replaces |-> {Id(r) : r \in known[m]}]}
        kept == IF "tail" \in Guards THEN log[m] ELSE SubSeq(log[m], 1, commit[m])
        asked == IF "all" \in Guards THEN survivors ELSE survivors \cap voters[m]
        isBehind == \E s \in survivors : ~IsPrefix(SubSeq(log[s], 1, commit[s]), kept)
    IN  /\ Cardinality(reports) < RecoveriesMax /\ m \in survivors /\ log[m] # <<>>
        /\ \A s \in survivors : Gen(s) = Gen(m)
        /\ \A s \in asked : IsAsNew(log[m], log[s]) \/ "best" \notin Guards
        /\ reports' = reports \cup {[from |-> Gen(m), gen |-> gen, by |-> m, commit |-> commit[m], log |-> log[m], kept |-> kept,
                                     isBehind |-> isBehind, isValid |-> Admits(lineage, gen)]}
        /\ known' = [known EXCEPT ![m] = lineage]
        /\ term' = [term EXCEPT ![m] = 10 * gen]
        /\ log' = [log EXCEPT ![m] = kept]
        /\ commit' = [commit EXCEPT ![m] = Len(kept)]
        /\ role' = [role EXCEPT ![m] = "leader"]
        /\ voters' = [voters EXCEPT ![m] = {m}]
        /\ stopped' = stopped \ {m}
        /\ UNCHANGED acked

(* Without the guard, only a survivor tells, in reply to a message of an old member. *)
HasNews(m, from) ==
    /\ ~(known[from] \subseteq known[m])
    /\ "relay" \in Guards \/ (Runs(from) /\ from \in voters[m] /\ \E r \in known[from] : r.by = from)

\* Class: RecoveryNotices
Tell(m, from) ==
    /\ HasNews(m, from)
    /\ known' = [known EXCEPT ![m] = @ \cup known[from]]
    /\ UNCHANGED <<term, log, commit, role, voters, stopped, acked, reports>>

(* A member without entries has nothing to keep. It runs on, and hears only a valid generation. *)
MustStop(m) == Runs(m) /\ log[m] # <<>> /\ ~Admits(known[m], Gen(m))

\* Class: Fence
Stop(m) ==
    /\ MustStop(m)
    /\ role' = [role EXCEPT ![m] = "fenced"]
    /\ stopped' = stopped \cup {m}
    /\ UNCHANGED <<term, log, commit, voters, known, acked, reports>>

(* A host knows only its disk. *)
\* Class: ValidGenerations
Restart(m) ==
    /\ role[m] = "fenced"
    /\ known' = [known EXCEPT ![m] = IF "record" \in Guards THEN @ ELSE {}]
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<term, log, commit, voters, stopped, acked, reports>>

(* The program destroys the group on a member that is fenced, or that the recovered group has left. The record stays. *)
\* Class: GroupData
Destroy(m) ==
    /\ role[m] = "fenced" \/ (Runs(m) /\ Gen(m) > 0 /\ m \notin voters[m])
    /\ role' = [role EXCEPT ![m] = "empty"]
    /\ term' = [term EXCEPT ![m] = Max({@, 10 * Newest(known[m])})]
    /\ log' = [log EXCEPT ![m] = <<>>]
    /\ commit' = [commit EXCEPT ![m] = 0]
    /\ voters' = [voters EXCEPT ![m] = FirstVoters]
    /\ stopped' = stopped \ {m}
    /\ UNCHANGED <<known, acked, reports>>

(* The program starts a destroyed group with GroupStart.NEW. *)
\* Class: LifeCycle
Begin(m) ==
    /\ role[m] = "empty" /\ (known[m] = {} \/ Gen(m) > Newest(known[m]) \/ "join" \notin Guards)
    /\ term' = [term EXCEPT ![m] = 10 * (Gen(m) + 1)]
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<log, commit, voters, known, stopped, acked, reports>>

(* The survivor has recovered from a copy of its disk. A member of the first generation names a run that the copy lacks. *)
\* Class: LossCheck
LeaveBehind(m, from) ==
    /\ Runs(m) /\ voters[m] = {m} /\ Gen(m) > 0 /\ Gen(from) = 0
    /\ Gen(from) >= Gen(m) \/ "copy" \notin Guards
    /\ role' = [role EXCEPT ![m] = "behind"]
    /\ UNCHANGED <<term, log, commit, voters, known, stopped, acked, reports>>

(* A host stops a member in the call in which it starts it or hears the news. So no other step comes in between. *)
Next == IF \E m \in Members : MustStop(m) THEN \E m \in Members : Stop(m) ELSE \E m \in Members :
    \/ Propose(m) \/ Restart(m) \/ Destroy(m) \/ Begin(m)
    \/ \E q \in Majorities(m) : Elect(m, q) \/ Commit(m, q)
    \/ \E other \in Members : SeeTerm(m, other) \/ Copy(m, other) \/ Move(m, other) \/ Tell(m, other) \/ LeaveBehind(m, other)
    \/ \E survivors \in SUBSET Members : Recover(m, survivors)

Spec == Init /\ [][Next]_vars

(* RecoveryPlan.keeps, which knows only the term and the index of an entry. *)
Keeps(report, entryTerm, index) == index <= report.commit \/ (index <= Len(report.log) /\ report.log[index].term = entryTerm)

TheReportIsTrue == \A report \in reports, a \in acked : a.gen = report.from =>
    \A i \in 1..Len(a.log) : Keeps(report, a.log[i].term, i) <=> IsPrefix(SubSeq(a.log, 1, i), report.kept)

NoSurvivorKnewMore == \A report \in reports : ~report.isBehind

OneHistoryAGeneration == \A a \in acked :
    /\ \A b \in acked : a.gen = b.gen => IsPrefix(a.log, b.log) \/ IsPrefix(b.log, a.log)
    /\ \A report \in reports : a.gen = report.gen => IsPrefix(report.kept, a.log)

Serves(m) == Runs(m) /\ log[m] # <<>> /\ ~MustStop(m)
HaveTalked(a, b) == ~HasNews(a, b) /\ ~HasNews(b, a)

(* Two hosts that reach each other, or the same third host, serve one generation. *)
ConnectedHostsHaveOneHistory == \A a, b, via \in Members :
    Serves(a) /\ Serves(b) /\ HaveTalked(a, via) /\ HaveTalked(via, b) => Gen(a) = Gen(b)

(* A member serves only if the operator has given up all other recoveries that its host knows. *)
NoHostGuesses == \A m \in Members : Serves(m) => \A r \in Standing(known[m]) : r.gen = Gen(m)

FencedMembersStayStopped == \A m \in stopped : ~Serves(m) /\ log[m] # <<>>

(* The operator can always end a standstill, and no old member undoes that. *)
ARecoveryServes == (\A report \in reports : report.isValid) /\ \A m \in Members : role[m] # "behind"
================================================================================

---------------------------- MODULE RecoveryInPlace ----------------------------
(*
One survivor goes on with a group that has lost its majority: docs/library/disasters.md and ADR 30 say the same in words.

The missing members may only be cut off. They then go on electing leaders and acknowledging writes, until they hear of the recovery. The
operator may also recover the group twice, on survivors that cannot reach each other.

The guards. Without any one of them TLC finds a violation:
  tail    The survivor keeps its whole log, also the entries that it does not know to be committed.
  best    Of the survivors that reach each other, the one with the latest log recovers.
  range   A member with a log takes no message of another generation.
  rank    Two survivors never begin the same generation.
  record  An old member that hears of a recovery stores that, so that it stays stopped after a restart.

What the model leaves out:
  - An election, a commit and the copy of a log are one step each. Recovery.tla has single votes, and members that lose data.
  - Members join a recovered group as learners. Recovery.tla has their promotion.
  - Only the first generation is recovered.
*)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Members, Guards, TermMax, LogMax, RecoveriesMax

VARIABLES
    term,       \* A generation owns the terms from ten times its number on.
    log,
    commit,
    role,       \* "follower", "leader", "fenced", or "empty" after the group was destroyed there
    voters,
    told,       \* The members that have heard of a recovery, and still have their old log.
    acked,      \* For each commit, the generation and the log up to there.
    reports     \* What each recovery has told its operator, and what it has kept.
vars == <<term, log, commit, role, voters, told, acked, reports>>

Gen(m) == term[m] \div 10
Runs(m) == role[m] \in {"follower", "leader"}
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = SubSeq(b, 1, Len(a))
LastTerm(l) == IF l = <<>> THEN 0 ELSE l[Len(l)].term
IsAsNew(a, b) == LastTerm(a) > LastTerm(b) \/ (LastTerm(a) = LastTerm(b) /\ Len(a) >= Len(b))
Majorities(m) == {q \in SUBSET voters[m] : m \in q /\ 2 * Cardinality(q) > Cardinality(voters[m])}
Hears(m, from) == Runs(m) /\ (Gen(m) = Gen(from) \/ "range" \notin Guards)

Init ==
    /\ term = [m \in Members |-> 0]
    /\ log = [m \in Members |-> <<>>]
    /\ commit = [m \in Members |-> 0]
    /\ role = [m \in Members |-> "follower"]
    /\ voters = [m \in Members |-> Members]
    /\ told = {} /\ acked = {} /\ reports = {}

Elect(m, q) ==
    /\ role[m] = "follower" /\ term[m] % 10 < TermMax
    /\ \A v \in q : Hears(v, m) /\ term[v] <= term[m] /\ IsAsNew(log[m], log[v])
    /\ term' = [v \in Members |-> IF v \in q THEN term[m] + 1 ELSE term[v]]
    /\ role' = [v \in Members |-> IF v = m THEN "leader" ELSE IF v \in q THEN "follower" ELSE role[v]]
    /\ UNCHANGED <<log, commit, voters, told, acked, reports>>

Propose(m) ==
    /\ role[m] = "leader" /\ Len(log[m]) < LogMax
    /\ log' = [log EXCEPT ![m] = Append(@, [term |-> term[m], by |-> m])]
    /\ UNCHANGED <<term, commit, role, voters, told, acked, reports>>

SeeTerm(m, from) ==
    /\ Runs(from) /\ Hears(m, from) /\ term[m] < term[from]
    /\ term' = [term EXCEPT ![m] = term[from]]
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<log, commit, voters, told, acked, reports>>

Copy(m, leader) ==
    /\ role[leader] = "leader" /\ m # leader
    /\ \/ Runs(m) /\ term[m] = term[leader]
       \/ role[m] = "empty" /\ Gen(leader) >= Gen(m)
    /\ term' = [term EXCEPT ![m] = term[leader]]
    /\ log' = [log EXCEPT ![m] = log[leader]]
    /\ commit' = [commit EXCEPT ![m] = commit[leader]]
    /\ voters' = [voters EXCEPT ![m] = voters[leader]]
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<told, acked, reports>>

Commit(m, q) ==
    /\ role[m] = "leader" /\ LastTerm(log[m]) = term[m] /\ commit[m] < Len(log[m])
    /\ \A v \in q : Runs(v) /\ term[v] = term[m] /\ log[v] = log[m]
    /\ commit' = [commit EXCEPT ![m] = Len(log[m])]
    /\ acked' = acked \cup {[gen |-> Gen(m), log |-> log[m]]}
    /\ UNCHANGED <<term, log, role, voters, told, reports>>

(* The program refuses if the survivors are a majority. The model allows it, so that three members show the choice among survivors. *)
Recover(m, survivors) ==
    LET gen == IF "rank" \in Guards THEN m ELSE 1
        kept == IF "tail" \in Guards THEN log[m] ELSE SubSeq(log[m], 1, commit[m])
        isBehind == \E s \in survivors : ~IsPrefix(SubSeq(log[s], 1, commit[s]), kept)
    IN  /\ Cardinality(reports) < RecoveriesMax /\ m \in survivors
        /\ \A s \in survivors : Runs(s) /\ Gen(s) = 0 /\ (IsAsNew(log[m], log[s]) \/ "best" \notin Guards)
        /\ reports' = reports \cup {[gen |-> gen, commit |-> commit[m], log |-> log[m], kept |-> kept, isBehind |-> isBehind]}
        /\ term' = [term EXCEPT ![m] = 10 * gen + 1]
        /\ log' = [log EXCEPT ![m] = kept]
        /\ commit' = [commit EXCEPT ![m] = Len(kept)]
        /\ role' = [role EXCEPT ![m] = "leader"]
        /\ voters' = [voters EXCEPT ![m] = {m}]
        /\ UNCHANGED <<told, acked>>

Fence(m, from) ==
    /\ Runs(m) /\ role[from] # "empty" /\ Gen(from) > Gen(m)
    /\ role' = [role EXCEPT ![m] = "fenced"]
    /\ term' = IF "record" \in Guards THEN [term EXCEPT ![m] = term[from]] ELSE term
    /\ told' = told \cup {m}
    /\ UNCHANGED <<log, commit, voters, acked, reports>>

(* A member knows only its disk. It stays stopped if it finds a term of a later generation than that of its log. *)
Restart(m) ==
    /\ role[m] = "fenced" /\ Gen(m) <= LastTerm(log[m]) \div 10
    /\ role' = [role EXCEPT ![m] = "follower"]
    /\ UNCHANGED <<term, log, commit, voters, told, acked, reports>>

Destroy(m) ==
    /\ role[m] = "fenced" /\ Gen(m) > 0
    /\ role' = [role EXCEPT ![m] = "empty"]
    /\ log' = [log EXCEPT ![m] = <<>>]
    /\ commit' = [commit EXCEPT ![m] = 0]
    /\ told' = told \ {m}
    /\ UNCHANGED <<term, voters, acked, reports>>

Next == \E m \in Members :
    \/ Propose(m) \/ Restart(m) \/ Destroy(m)
    \/ \E q \in Majorities(m) : Elect(m, q) \/ Commit(m, q)
    \/ \E other \in Members : SeeTerm(m, other) \/ Copy(m, other) \/ Fence(m, other)
    \/ \E survivors \in SUBSET Members : Recover(m, survivors)

Spec == Init /\ [][Next]_vars

(* RecoveryPlan.keeps, which knows only the term and the index of an entry. *)
Keeps(report, entryTerm, index) == index <= report.commit \/ (index <= Len(report.log) /\ report.log[index].term = entryTerm)

TheReportIsTrue == \A report \in reports, a \in acked : a.gen = 0 =>
    \A i \in 1..Len(a.log) : Keeps(report, a.log[i].term, i) <=> IsPrefix(SubSeq(a.log, 1, i), report.kept)

NoSurvivorKnewMore == \A report \in reports : ~report.isBehind

OneHistoryAGeneration == \A a \in acked :
    /\ \A b \in acked : a.gen = b.gen => IsPrefix(a.log, b.log) \/ IsPrefix(b.log, a.log)
    /\ \A report \in reports : a.gen = report.gen => IsPrefix(report.kept, a.log)

FencedMembersStayStopped == \A m \in told : ~Runs(m)
================================================================================

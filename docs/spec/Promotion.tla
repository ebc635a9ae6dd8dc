------------------------------ MODULE Promotion ------------------------------
(*
A distant member becomes a learner, and then a voter, under steady writes. Meanwhile programs call addLearner for it on hosts that apply
late. In Raft, the entry that adds a learner also demotes a voter.

The guards. Without any one of them TLC finds a voter that is demoted, or a learner that is promoted too early or never:
  leader   Only the leader judges a call. A follower forwards the call, and not an entry.
  recheck  The core takes the entry only for the members that were checked.
  rounds   The learner must reach the index at which its round began, and not the newest one (Raft thesis 4.2.1).
  quick    That round must take at most an election timeout.

The model leaves out elections and all other calls. The leader commits and applies a change in one step.
*)
EXTENDS Naturals, Sequences

CONSTANTS
    Backlog,   \* the entries that a new learner lacks
    Distance,  \* the entries that are always on their way to it
    Timeout,   \* the election timeout, in ticks
    Guards

ASSUME Guards \subseteq {"leader", "recheck", "rounds", "quick"} /\ Distance \in 1..Timeout

Hosts == {"leader", "follower"}

VARIABLES
    roles,    \* the member's role after each change
    applied,  \* how many of those the follower knows
    checked,  \* for each host, the change by which it has allowed a call; 0 without a call
    lag,      \* the entries that the member lacks; indexes would have no bound
    round     \* the entries that it lacks in this round, and the round's ticks

vars == <<roles, applied, checked, lag, round>>

Role == roles[Len(roles)]
Minus(a, b) == IF a > b THEN a - b ELSE 0
NewRound == [left |-> lag, ticks |-> 0]

Init == roles = <<"stranger">> /\ applied = 1 /\ checked = [h \in Hosts |-> 0] /\ lag = Backlog /\ round = NewRound

\* Class: ApplyLoop
Apply == applied < Len(roles) /\ applied' = applied + 1 /\ UNCHANGED <<roles, checked, lag, round>>

IsOnLeader(h) == h = "leader" \/ "leader" \in Guards

\* Class: MembershipCalls
Check(h) ==
    LET view == IF IsOnLeader(h) THEN Len(roles) ELSE applied IN
    /\ checked[h] = 0 /\ roles[view] = "stranger" /\ checked' = [checked EXCEPT ![h] = view]
    /\ UNCHANGED <<roles, applied, lag, round>>

\* Class: MembershipSteps
AddLearner(h) ==
    LET isRefused == IsOnLeader(h) /\ "recheck" \in Guards /\ checked[h] # Len(roles) IN
    /\ checked[h] # 0 /\ checked' = [checked EXCEPT ![h] = 0]
    /\ roles' = IF isRefused \/ Role = "learner" THEN roles ELSE Append(roles, "learner")
    /\ UNCHANGED <<applied, lag, round>>

(* In each tick, the leader writes one entry. The learner gets two, until only its distance remains. *)
\* Class: none
Tick ==
    LET received == IF lag > Distance THEN 2 ELSE 1 IN
    /\ Role = "learner" /\ round.left > 0 /\ lag' = (lag + 1) - received
    /\ round' = [left |-> Minus(round.left, received), ticks |-> round.ticks + 1]
    /\ UNCHANGED <<roles, applied, checked>>

\* Class: CatchUpRounds
EndRound ==
    LET hasCaughtUp == IF "rounds" \in Guards THEN "quick" \in Guards => round.ticks <= Timeout ELSE lag = 0 IN
    /\ Role = "learner" /\ round.left = 0 /\ round' = NewRound
    /\ roles' = IF hasCaughtUp THEN Append(roles, "voter") ELSE roles
    /\ UNCHANGED <<applied, checked, lag>>

Next == Apply \/ Tick \/ EndRound \/ \E h \in Hosts : Check(h) \/ AddLearner(h)

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

AddLearnerCostsNoVote == \A i \in 1..Len(roles) : roles[i] = "voter" => Role = "voter"

(* A commit that needs the new voter waits at most an election timeout. *)
ANewVoterIsClose == Role = "voter" => lag <= Timeout

TheMemberVotes == <>[](Role = "voter")
================================================================================

----------------------------- MODULE FirstEntries -----------------------------
(*
Where a log without entries gets its members.

No entry names the founders, and a change names only the voter that comes or goes. So a member that replays the log builds on the list in
its own configuration, which may be any list.

The guards. Without any one of them TLC finds a member with other voters than the group had at the same index:
  dispute   A member begins with a snapshot if its leader names other voters.
  changed   It also does if the members have changed since the start. A list of the present voters is no base for older changes.
  answer    A member takes its first entries only from a leader that has answered it.
  named     That answer must name voters of this generation. The leader may have answered before it had the group.
  own       All this also holds for a member that has led with its own list, and has an uncommitted entry.

The model leaves out elections and learners. It has one leader, and each entry is committed. A member that has lost data always begins
with a snapshot; the model shows that the guards suffice without that.
*)
EXTENDS Naturals, Sequences

CONSTANTS Hosts, Founders, Guards, LogMax

ASSUME Guards \subseteq {"dispute", "changed", "answer", "named", "own"}

VARIABLES
    log,       \* the group's voters at each index; the index 1 is the start, and no entry
    \* The member:
    applied, voters, isDisputed, hasAnswer, hasOwnEntry

vars == <<log, applied, voters, isDisputed, hasAnswer, hasOwnEntry>>

Newest == log[Len(log)]

Init ==
    /\ log = <<Founders>> /\ applied = 1 /\ voters \in SUBSET Hosts \ {{}}
    /\ isDisputed = FALSE /\ hasAnswer = FALSE /\ hasOwnEntry \in BOOLEAN

\* Class: MembershipCalls
Commit(next) ==
    /\ Len(log) < LogMax /\ next # {} /\ log' = Append(log, next)
    /\ UNCHANGED <<applied, voters, isDisputed, hasAnswer, hasOwnEntry>>

\* Class: LossCheck
Answer ==
    /\ ~hasAnswer /\ hasAnswer' = TRUE
    /\ isDisputed' = \/ "dispute" \in Guards /\ voters # Newest
                     \/ "changed" \in Guards /\ \E i \in 1..Len(log) : log[i] # Founders
    /\ UNCHANGED <<log, applied, voters, hasOwnEntry>>

\* The member asks again after an answer without such voters.
\* Class: FirstEntries
EarlyAnswer ==
    /\ ~hasAnswer /\ hasAnswer' = ("named" \notin Guards)
    /\ UNCHANGED <<log, applied, voters, isDisputed, hasOwnEntry>>

\* Class: FirstEntries
Replay ==
    /\ applied < Len(log) /\ applied' = applied + 1
    /\ applied = 1 /\ ("own" \in Guards \/ ~hasOwnEntry) => ~isDisputed /\ ("answer" \in Guards => hasAnswer)
    /\ voters' = (voters \cup (log[applied'] \ log[applied])) \ (log[applied] \ log[applied'])
    /\ UNCHANGED <<log, isDisputed, hasAnswer, hasOwnEntry>>

\* Class: Snapshots
InstallSnapshot ==
    /\ applied' \in (applied + 1)..Len(log) /\ voters' = log[applied']
    /\ UNCHANGED <<log, isDisputed, hasAnswer, hasOwnEntry>>

Next ==
    \/ Answer \/ EarlyAnswer \/ Replay \/ InstallSnapshot
    \/ \E h \in Hosts : Commit(Newest \cup {h}) \/ Commit(Newest \ {h})

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

TheVotersAgree == applied > 1 => voters = log[applied]
================================================================================

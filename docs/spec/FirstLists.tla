------------------------------ MODULE FirstLists ------------------------------
(*
Whether two overlapping lists of founders can both elect a leader. FirstVotes.tla keeps each vote within one list, but the majorities of
{1, 2, 3} and {3, 4, 5} have no common member.

The guards. Without any one of them TLC finds two groups:
  same     A new directory counts only the answers of voters that have founded the group with its list.
  joiner   A voter that joins has no list. Its answer counts only once the group has begun with this member's list.
  dispute  A founder takes no part in the first election while a voter runs with another list.

Only "dispute" holds in a host's later groups, which wait for no absent voter. It suffices if all founders have started, and none joins.
A list never changes, so the model takes all answers to a founder in one step.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Hosts, Lists,
    AreNew,  \* whether the hosts have never answered each other
    Guards

ASSUME Guards \subseteq {"same", "joiner", "dispute"}

VARIABLES
    list,      \* for each host; Joins if it has none
    started,
    admitted,  \* the founders that may vote
    disputed,  \* those of them that have heard of another list
    begun      \* the lists that have elected a leader

vars == <<list, started, admitted, disputed, begun>>

Joins == {}

Init ==
    /\ list \in [Hosts -> Lists \cup IF AreNew THEN {Joins} ELSE {}] /\ \A h \in Hosts : h \in list[h] \/ list[h] = Joins
    /\ started = IF AreNew THEN {} ELSE Hosts
    /\ admitted = {} /\ disputed = {} /\ begun = {}

\* Class: LifeCycle
Start(h) == started' = started \cup {h} /\ UNCHANGED <<list, admitted, disputed, begun>>

Counts(h, p) ==
    /\ p \in started
    /\ \/ list[p] = list[h] \/ list[h] \in begun
       \/ (IF list[p] = Joins THEN "joiner" ELSE "same") \notin Guards

(* On new directories, the voter with the other list may go down before the election, which ends the dispute. *)
\* Class: Admission
Admit(h) ==
    /\ h \in started \ admitted /\ list[h] # Joins /\ (AreNew => \A p \in list[h] : Counts(h, p))
    /\ admitted' = admitted \cup {h}
    /\ disputed' = IF ~AreNew /\ \E p \in list[h] : list[p] # list[h] THEN disputed \cup {h} ELSE disputed
    /\ UNCHANGED <<list, started, begun>>

\* Class: FirstEntries
Elect(l) ==
    LET voters == {h \in admitted : list[h] = l /\ ("dispute" \in Guards => h \notin disputed)} IN
    /\ 2 * Cardinality(voters) > Cardinality(l)
    /\ begun' = begun \cup {l} /\ UNCHANGED <<list, started, admitted, disputed>>

Next ==
    \/ \E h \in Hosts : Start(h) \/ Admit(h)
    \/ \E l \in Lists : Elect(l)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

OverlappingListsBeginOnce == \A one, other \in begun : one = other \/ one \cap other = {}
================================================================================

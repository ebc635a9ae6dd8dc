------------------------------ MODULE FirstVotes ------------------------------
(*
The first election among founders whose configurations name different members.

A founder asks each peer once, after its own start. A peer that has not started names no members. So of two founders, only the later one
surely knows that their lists differ.

The guards. Without either one TLC finds a vote between different lists, whose majorities need not overlap:
  voter      A founder ignores a candidate that has named other members.
  candidate  A candidate ignores the vote of a peer that has named other members.
*)
CONSTANTS Hosts, Lists, Guards

ASSUME Guards \subseteq {"voter", "candidate"}

VARIABLES
    list, started,
    \* Pairs of hosts:
    answered,  \* the first has the answer of the second
    differing, \* that answer has named other members
    votes      \* the first counts the vote of the second

vars == <<list, started, answered, differing, votes>>

Init == list \in [Hosts -> Lists] /\ started = {} /\ answered = {} /\ differing = {} /\ votes = {}

\* Class: LifeCycle
Start(h) == started' = started \cup {h} /\ UNCHANGED <<list, answered, differing, votes>>

\* Class: FirstEntries
Answer(h, p) ==
    /\ h \in started /\ <<h, p>> \notin answered /\ answered' = answered \cup {<<h, p>>}
    /\ differing' = IF p \in started /\ list[p] # list[h] THEN differing \cup {<<h, p>>} ELSE differing
    /\ UNCHANGED <<list, started, votes>>

\* Class: MessageFilter
Vote(h, p) ==
    /\ {<<h, p>>, <<p, h>>} \subseteq answered
    /\ "voter" \in Guards => <<p, h>> \notin differing
    /\ "candidate" \in Guards => <<h, p>> \notin differing
    /\ votes' = votes \cup {<<h, p>>} /\ UNCHANGED <<list, started, answered, differing>>

Next == \E h \in Hosts : Start(h) \/ \E p \in Hosts \ {h} : Answer(h, p) \/ Vote(h, p)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

VotesStayWithinOneList == \A pair \in votes : list[pair[1]] = list[pair[2]]
================================================================================

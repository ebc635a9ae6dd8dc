--------------------------- MODULE BindingLiveness ---------------------------
(*
With a healthy majority, the member A of Binding.tla votes again. Its disk may be wiped at any step of a repair, and the leader may change.

One process of A runs at a time, because two would take the binding from each other for ever. The bounds must not end a repair: so there
are no commands, and A does not use up the last term.
*)
EXTENDS Binding

ASSUME LogMax >= TermMax + 2 * Cardinality(Spares)

VARIABLE wiped  \* the processes of A that have ended

Current == IF A \notin wiped THEN A ELSE CHOOSE p \in Spares \ wiped : TRUE
Running == Others \cup {Current}

Wipe == OfA \ wiped # {Current} /\ wiped' = wiped \cup {Current} /\ UNCHANGED vars

Work == UNCHANGED wiped /\ \E p \in Running :
    \/ (p \in Others /\ Elect(p, Running)) \/ Advance(p) \/ Apply(p) \/ Promote(p)
    \/ \E q \in Running : Replicate(p, q) \/ Demote(p, q)

FairSpec == Init /\ (A \in leads => TermMax > 1) /\ wiped = {} /\ [][Work \/ Wipe]_<<vars, wiped>> /\ WF_vars(Work)

TheMemberVotesAgain == <>[](\A p \in Running : View(p).votes /\ Counts(p, Current))
================================================================================

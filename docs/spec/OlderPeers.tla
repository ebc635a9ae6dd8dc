----------------------------- MODULE OlderPeers -----------------------------
(*
A member starts beside peers whose release is too old.

Such a peer runs, and may be the only witness of a loss. It answers no question. But its introduction names the member's run that it has
recorded. The member may be on its true directory or on a wrong one, and that directory may list it as the only voter.

The guards. Without any one of them TLC refutes a promise:
  wait    A starting member waits for each voter that has introduced itself as too old, even if a majority has answered.
  stop    An only voter stops if such a peer names a run that its directory lacks.
  excuse  It does not stop if that peer reports a loss of its own.

What the model leaves out:
  - Logs and elections. Witness.tla has the peers that answer, and why their own loss excuses the member.
  - Nobody restarts, and a peer that is too old stays so.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS Peers, Guards

ASSUME Guards \subseteq {"wait", "stop", "excuse"}

VARIABLES
    isWrong, isAlone,  \* the member's directory
    tooOld,            \* the peers with such a release
    witnesses,         \* the peers that have recorded a run which the directory lacks
    damaged,           \* the peers that report a loss of their own
    heard,             \* the peers that have introduced themselves, or have answered if they can
    state              \* as in the class VotingRight

setting == <<isWrong, isAlone, tooOld, witnesses, damaged>>
vars == <<setting, heard, state>>

Init ==
    /\ isWrong \in BOOLEAN /\ isAlone \in BOOLEAN /\ tooOld \in SUBSET Peers /\ damaged \in SUBSET Peers
    /\ witnesses \in SUBSET (IF isWrong THEN Peers ELSE damaged)
    /\ heard = {} /\ state = "ASKING"

\* Class: LossCheck
ReceiveAnswer(p) ==
    /\ p \notin tooOld \cup heard /\ heard' = heard \cup {p}
    /\ state' = IF p \in witnesses \ damaged THEN "LOST_DATA" ELSE state
    /\ UNCHANGED setting

\* Class: LossCheck
ReceiveOlderReport(p) ==
    /\ p \in tooOld \ heard /\ heard' = heard \cup {p}
    /\ state' = IF "stop" \in Guards /\ isAlone /\ p \in witnesses /\ ("excuse" \in Guards => p \notin damaged) THEN "LOST_DATA" ELSE state
    /\ UNCHANGED setting

\* Class: VotingRight
StartVoting(voters) ==
    /\ state = "ASKING" /\ 2 * (Cardinality(voters \cap (heard \ tooOld)) + 1) > Cardinality(voters) + 1
    /\ "wait" \in Guards => voters \cap heard \cap tooOld = {}
    /\ state' = "VOTING" /\ UNCHANGED <<setting, heard>>

Next ==
    \/ StartVoting(IF isAlone THEN {} ELSE Peers)
    \/ \E p \in Peers : ReceiveAnswer(p) \/ ReceiveOlderReport(p)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

HasHeardAWitness == heard \cap (witnesses \ damaged) # {}

(* A member with other voters that votes already goes on, until such a witness is upgraded and answers. *)
NoVotingBeginsBesideAWitness == [][HasHeardAWitness => state' = state \/ state' = "LOST_DATA"]_vars

AWrongOnlyVoterStops == (isAlone /\ HasHeardAWitness) => state = "LOST_DATA"

ATrueDirectoryHasNoLoss == ~isWrong => state # "LOST_DATA"
================================================================================

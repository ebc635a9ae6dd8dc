--------------------------- MODULE ChartFounding ---------------------------
(*
When a pod of the Helm chart founds a cluster (ADR 41).

An operator changes the number of pods, and deletes pods and claims, at any time. Zero pods stand for an uninstalled release.
A pod with an empty volume reads the claims, proposes a cluster, and asks the other pods one by one.

The guards. Without any one of them TLC finds volumes with two histories:
  all      Every pod must answer. Silence proves nothing.
  surplus  No volume may be without a pod.
  same     Every pod must name the same cluster. That its volume is empty is not enough.
  uid      The cluster is named after its claims, so an answer says nothing about an earlier or later claim. MovingData.tla shows this.
  unused   A member agrees only until its log has an entry of a leader.

What the model leaves out:
  - The mark that the rollout job sets. It only forbids founding.
  - A member that joins votes only once it has the log (Founding.tla). So joining and copying the log are one step.
    A real member can stay between the two, without entries and without a vote.
  - An election and its first entry are one step. Founders without entries ask nobody, although real ones ask their peers.
  - It assumes that nobody empties a volume under its old claim while pods run. If a majority is emptied like that during a
    reinstallation, the behavior of MovingData.tla is possible with all guards.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS Guards, PodsMax, ChangesMax

ASSUME Guards \subseteq {"all", "surplus", "same", "uid", "unused"}

Pods == 1..PodsMax
None == <<>>

VARIABLES
    replicas,   \* of the StatefulSet
    volume,     \* for each ordinal, a record like Missing
    process,    \* for each ordinal, a record like Stopped
    elections,  \* how many histories have begun
    changes     \* how often the operator has scaled, or destroyed a volume
vars == <<replicas, volume, process, elections, changes>>

\* A cluster is the sequence of its founders' claims. History 0 has no entries.
Missing(uid) == [exists |-> FALSE, uid |-> uid, cluster |-> None, history |-> 0]
Stopped == [runs |-> FALSE, proposal |-> None, agreed |-> {}]

Init == /\ replicas \in Pods
        /\ volume = [p \in Pods |-> Missing(1)]
        /\ process = [p \in Pods |-> Stopped]
        /\ elections = 0 /\ changes = 0

Change == changes < ChangesMax /\ changes' = changes + 1 /\ UNCHANGED <<process, elections>>

Scale == Change /\ replicas' \in (0..PodsMax) \ {replicas} /\ UNCHANGED volume

\* Kubernetes keeps a claim while a pod uses it.
DeleteClaim(p) == /\ Change /\ volume[p].exists /\ ~process[p].runs
                  /\ volume' = [volume EXCEPT ![p] = Missing(@.uid + 1)]
                  /\ UNCHANGED replicas

Wipe(p) == /\ Change /\ volume[p].cluster # None /\ \A q \in Pods : ~process[q].runs
           /\ volume' = [volume EXCEPT ![p].cluster = None, ![p].history = 0]
           /\ UNCHANGED replicas

Start(p) == /\ p <= replicas /\ ~process[p].runs
            /\ process' = [process EXCEPT ![p].runs = TRUE]
            /\ volume' = [volume EXCEPT ![p].exists = TRUE]
            /\ UNCHANGED <<replicas, elections, changes>>

Stop(p) == /\ process' = [process EXCEPT ![p] = Stopped]
           /\ UNCHANGED <<replicas, volume, elections, changes>>

Waits(p) == process[p].runs /\ volume[p].cluster = None

\* FoundingRules.see
Propose(p) ==
    LET possible == /\ p <= replicas
                    /\ \A q \in 1..replicas : volume[q].exists
                    /\ "surplus" \in Guards => \A q \in Pods : volume[q].exists => q <= replicas
        next == IF possible THEN [q \in 1..replicas |-> IF "uid" \in Guards THEN volume[q].uid ELSE 0] ELSE None
    IN /\ Waits(p) /\ next # process[p].proposal
       /\ process' = [process EXCEPT ![p].proposal = next, ![p].agreed = {p}]
       /\ UNCHANGED <<replicas, volume, elections, changes>>

\* FoundingRules.hear
Hear(p, q) ==
    /\ Waits(p) /\ q \in DOMAIN process[p].proposal
    /\ CASE ~process[q].runs -> "all" \notin Guards
         [] Waits(q) -> "same" \in Guards => process[q].proposal = process[p].proposal
         [] OTHER -> volume[q].cluster = process[p].proposal /\ ("unused" \in Guards => volume[q].history = 0)
    /\ process' = [process EXCEPT ![p].agreed = @ \cup {q}]
    /\ UNCHANGED <<replicas, volume, elections, changes>>

Begin(p, cluster, history) ==
    /\ Waits(p)
    /\ volume' = [volume EXCEPT ![p].cluster = cluster, ![p].history = history]
    /\ process' = [process EXCEPT ![p].proposal = None, ![p].agreed = {}]
    /\ UNCHANGED <<replicas, elections, changes>>

\* FoundingRules.decide
Found(p) == process[p].proposal # None /\ process[p].agreed = DOMAIN process[p].proposal /\ Begin(p, process[p].proposal, 0)

\* PodStart.join
Join(p, q) == process[q].runs /\ volume[q].history > 0 /\ Begin(p, volume[q].cluster, volume[q].history)

Elect(voters) ==
    /\ \E p \in voters : /\ volume[p].cluster # None
                         /\ 2 * Cardinality(voters) > Cardinality(DOMAIN volume[p].cluster)
                         /\ \A q \in voters : process[q].runs /\ volume[q].cluster = volume[p].cluster /\ volume[q].history = 0
    /\ elections' = elections + 1
    /\ volume' = [q \in Pods |-> IF q \in voters THEN [volume[q] EXCEPT !.history = elections'] ELSE volume[q]]
    /\ UNCHANGED <<replicas, process, changes>>

Next == \/ Scale
        \/ \E voters \in SUBSET Pods : Elect(voters)
        \/ \E p \in Pods : \/ DeleteClaim(p) \/ Wipe(p) \/ Start(p) \/ Stop(p) \/ Propose(p) \/ Found(p)
                           \/ \E q \in Pods : Hear(p, q) \/ Join(p, q)

Spec == Init /\ [][Next]_vars

OneHistory == Cardinality({volume[p].history : p \in Pods} \ {0}) <= 1
=============================================================================

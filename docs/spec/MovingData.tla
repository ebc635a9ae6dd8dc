----------------------------- MODULE MovingData -----------------------------
(*
One behavior of ChartFounding.tla that needs the guard "uid". It takes five pods, which are too many for a full search.

Pods 1 to 3 have the data. While pod 1 asks the others, the data moves from a pod that it has not asked to one that has already answered.
*)
EXTENDS ChartFounding

VARIABLE step

Elected == /\ replicas = 5 /\ elections = 1 /\ changes = 0 /\ step = 0
           /\ process = [p \in Pods |-> [Stopped EXCEPT !.runs = TRUE]]
           /\ volume = [p \in Pods |-> [exists |-> TRUE, uid |-> 1, history |-> IF p <= 3 THEN 1 ELSE 0,
                                        cluster |-> [q \in Pods |-> IF "uid" \in Guards THEN 1 ELSE 0]]]

Replace(p, first) == \/ step = first /\ Stop(p)
                     \/ step = first + 1 /\ DeleteClaim(p)
                     \/ step = first + 2 /\ Start(p)
                     \/ step = first + 3 /\ Propose(p)

Script == /\ step' = step + 1
          /\ \/ Replace(1, 0)
             \/ Replace(2, 4)
             \/ step \in 8..10 /\ \E q \in {2, 4, 5} : Hear(1, q)
             \/ step = 11 /\ Join(2, 3)
             \/ Replace(3, 12)
             \/ step = 16 /\ Hear(1, 3)
             \/ step = 17 /\ Found(1)
             \/ step = 18 /\ Elect({1, 4, 5})
=============================================================================

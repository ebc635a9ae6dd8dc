------------------------------- MODULE Witness -------------------------------
(*
A false loss is undone.

Members start once before their volumes are mounted, or without the storage of their state machines. Then they start with all their data.
Some then repeat the start without the volume, and find the wrong directory as they left it.

The guards. Without any one of them TLC finds a recorded loss on a directory that has lost nothing:
  provisional  A peer keeps the old run while the new one is provisional.
  stored       The directory stores that it is provisional. A look at its groups would miss one that is still opening.
  since        It is provisional if it has not voted since its last loss. An earlier vote beside another empty directory changes nothing.
  excuse       A peer that admits its own loss is no witness of another's.
  doubt        Nor is a peer whose own run the member does not accept.
  sender       An answer names its run. The member doubts a peer that has restarted, until it has that run's report.
  state        A missing state beside an intact log is not recorded as a loss.

What the model leaves out:
  - Logs and elections. A repair is one step; Binding.tla shows that the replaced directory does not count after it.
  - An empty directory votes once a majority has answered, as it does in a group that is declared new. Directories.tla has the longer wait.
  - There is one group, and no directory is a copy. A report and its answer are one step.
  - Each side has the other's newest report. Only the first report of a run may be late, and only for the members in Twice.
*)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Members,
    Late,     \* those that may start without their data
    Twice,    \* those of them that may return to the wrong directory, and stay there
    Repairs,  \* whether a leader may repair them meanwhile
    Guards

ASSUME Guards \subseteq {"provisional", "stored", "since", "excuse", "doubt", "sender", "state"}

VARIABLES
    run,       \* 1 at first, 2 while something is missing, and 3 after that; 4 on the wrong directory again
    missing,   \* "nothing", "volume" or "state"
    disk,      \* for each member, its "true" directory and the "empty" one
    opening,   \* the members whose host runs, while their state machine is still opening
    answered,  \* the peers that have recorded each member's run
    outdated,  \* the peers that have restarted since each member accepted their last report
    repaired   \* history, which no member reads

vars == <<run, missing, disk, opening, answered, outdated, repaired>>

None == 0
Directory(first, peers) == [runs |-> {first}, lostRuns |-> {}, hasLoss |-> FALSE, isProvisional |-> FALSE,
                            hasVoted |-> peers # None, known |-> [p \in Members |-> peers]]
Place(m) == IF missing[m] = "volume" THEN "empty" ELSE "true"
Dir(m) == disk[m][Place(m)]

IsMajority(S) == 2 * Cardinality(S) > Cardinality(Members)
Votes(m) == m \notin opening /\ ~Dir(m).hasLoss /\ missing[m] # "state" /\ IsMajority(answered[m] \cup {m})

IsProvisional(m) == IF "stored" \in Guards THEN Dir(m).isProvisional ELSE Dir(m).hasLoss /\ m \notin opening
AdmitsLoss(m, p) == IsProvisional(m) /\ Dir(p).known[m] \in Dir(m).lostRuns
MayFollow(m, p) ==
    \/ Dir(p).known[m] \in Dir(m).runs \cup Dir(m).lostRuns \cup {None}
    \/ "excuse" \in Guards /\ AdmitsLoss(p, m)

Init ==
    /\ run = [m \in Members |-> 1] /\ missing = [m \in Members |-> "nothing"]
    /\ disk = [m \in Members |-> [true |-> Directory(1, 1), empty |-> Directory(2, None)]]
    /\ answered = [m \in Members |-> Members \ {m}] /\ opening = {} /\ repaired = {}
    /\ outdated = [m \in Members |-> {}]

Start(m, number, what) ==
    /\ m \in Late /\ run[m] = number - 1 /\ run' = [run EXCEPT ![m] = number]
    /\ opening' = opening \cup {m}
    /\ missing' = [missing EXCEPT ![m] = what] /\ answered' = [answered EXCEPT ![m] = {}]
    /\ outdated' = [p \in Members |-> IF p = m THEN {}
                                      ELSE IF m \in Twice /\ Dir(p).known[m] # None /\ MayFollow(m, p) THEN outdated[p] \cup {m}
                                      ELSE outdated[p]]
    /\ UNCHANGED repaired

\* Class: none
StartEmpty(m) == Start(m, 2, "volume") /\ UNCHANGED disk

\* Class: GroupLoader
StartWithoutState(m) ==
    /\ Start(m, 2, "state")
    /\ disk' = [disk EXCEPT ![m].true.runs = @ \cup {2}, ![m].true.hasLoss = @ \/ "state" \notin Guards]

\* Class: none
StartWhole(m) == Start(m, 3, "nothing") /\ disk' = [disk EXCEPT ![m].true.runs = @ \cup {3}]

\* Class: none
StartWrongAgain(m) ==
    /\ m \in Twice \ repaired /\ 2 \notin disk[m].true.runs
    /\ Start(m, 4, "volume") /\ disk' = [disk EXCEPT ![m].empty.runs = @ \cup {4}]

\* Class: GroupLoader
Open(m) == m \in opening /\ opening' = opening \ {m} /\ UNCHANGED <<run, missing, disk, answered, outdated, repaired>>

\* Class: VotingRight
Vote(m) ==
    /\ Votes(m) /\ disk' = [disk EXCEPT ![m][Place(m)].hasVoted = TRUE]
    /\ UNCHANGED <<run, missing, opening, answered, outdated, repaired>>

\* The first report of a run may arrive after its answers, which use the other member's connection.
\* Class: PromiseLedger
Hear(p, m) ==
    /\ m \in outdated[p] /\ outdated' = [outdated EXCEPT ![p] = @ \ {m}]
    /\ UNCHANGED <<run, missing, disk, opening, answered, repaired>>

\* Class: PromiseLedger
Accept(p, m) ==
    /\ m \notin outdated[p] /\ MayFollow(m, p) /\ ("provisional" \in Guards => ~AdmitsLoss(m, p))
    /\ disk' = [disk EXCEPT ![p][Place(p)].known[m] = run[m]]
    /\ answered' = [answered EXCEPT ![m] = @ \cup {p}]
    /\ UNCHANGED <<run, missing, opening, outdated, repaired>>

\* Class: Witnesses
RecordLoss(m, p) ==
    /\ ~MayFollow(m, p)
    /\ "doubt" \in Guards => IF p \in outdated[m] THEN "sender" \notin Guards ELSE MayFollow(p, m)
    /\ disk' = [disk EXCEPT ![m][Place(m)].hasLoss = TRUE, ![m][Place(m)].lostRuns = @ \cup {Dir(p).known[m]},
                            ![m][Place(m)].isProvisional = "since" \in Guards \/ ~Dir(m).hasVoted]
    /\ UNCHANGED <<run, missing, opening, answered, outdated, repaired>>

\* Class: Rejoin
Repair(m) ==
    /\ Repairs /\ Dir(m).hasLoss /\ m \notin opening
    /\ IsMajority({p \in Members : Votes(p) /\ (Place(p) = "true" \/ p \in repaired)})
    /\ disk' = [disk EXCEPT ![m][Place(m)].hasLoss = FALSE, ![m][Place(m)].isProvisional = FALSE]
    /\ repaired' = repaired \cup {m}
    /\ UNCHANGED <<run, missing, opening, answered, outdated>>

Next == \E m \in Members :
    \/ StartEmpty(m) \/ StartWithoutState(m) \/ StartWhole(m) \/ StartWrongAgain(m) \/ Open(m) \/ Vote(m) \/ Repair(m)
    \/ \E p \in Members \ {m} : Hear(p, m) \/ Accept(p, m) \/ RecordLoss(m, p)

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

------------------------------------------------------------------------------------------------------------------------------------------
(* Promises to users *)

(*
TLC refutes this if two members are late and one of them is repaired. Its new directory may know only the other's empty one, and is a
witness again. The other member then needs a repair too.
*)
NoFalseLoss == \A m \in Members \ repaired : ~disk[m].true.hasLoss

AnEmptyDirectoryIsNoticed == \A m \in Members \ repaired : Place(m) = "empty" => Dir(m).hasLoss \/ answered[m] \subseteq Late

(* Its peers keep the old run, so they would not notice if it lost these votes and returned to the old directory. *)
NoProvisionalRunVotes == \A m \in Members : Votes(m) => ~IsProvisional(m)

AllVoteAgain == <>[](\A m \in Members : Votes(m))
================================================================================

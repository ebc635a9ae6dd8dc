------------------------------- MODULE Volumes -------------------------------
(*
When a host may use a group's log together with its state.

The host has two directories, "log" and "state". At each start, either one is the host's own volume or a spare. A spare is the empty mount
point of a late volume, or comes from a trial run. The host may crash after any write.

The guards. Without any one of them TLC finds a mixed group, a forgotten promise, or a false alarm that the right volumes do not end:
  compare   A log is not loaded while the markers differ.
  phases    A marker is prepared in both directories before it is committed in one.
  zero      A directory that itself has files of an earlier release has the marker 0, and an upgrade gives that marker to both.
  stamp     The host stamps an empty directory before it writes there, so its own files never pass for those of an earlier release.
  fresh     The first repair ties the directories with a marker that no hidden volume has.
  await     Before that, each log with entries records the marker of its state, and stays apart from any other state.
  back      If that state returns, the host takes its marker back.
  begun     A group whose repair has begun awaits no state.
  run       A log that the peers have seen replaced has a loss in all groups.

So a late state heals each group whose repair has not begun, but a late log does not. Without "run", such a log has a loss only in the groups
that the mounted state shows as repaired. That is all that the host can know, and it is too little: a start without both volumes may have
repaired another group, and has left no trace on either.

What the model leaves out:
  - The peers are one fact: the log with which the host has voted last. Witness.tla and Directories.tla have the rest.
  - Terms and indexes, which reveal some mixtures. A server's database is a second state directory. An only voter refuses to open.
  - Two histories of an earlier release. Both have the marker 0.
  - The address files beside the state. If they show that the host has run, its first marker is 0 even if both directories are empty.
  - A volume that an earlier release has left empty. If it is late at the upgrade, it looks like a mount point when it returns.
*)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Groups,
    Own,        \* what the own volumes may have at first: "nothing", the data of an "earlier" release, or "marked" data
    Spare,      \* and the spares: "nothing", or the marked data of a "trial"
    Guards, StartsMax

ASSUME Guards \subseteq {"compare", "phases", "zero", "stamp", "fresh", "await", "back", "begun", "run"}

VARIABLES
    disk,       \* for each kind, both directories
    place,      \* for each kind, the mounted one
    todo,       \* the host's next steps; a crash drops them
    voted,      \* the log that the peers have seen vote last
    past        \* history, which the host does not read

vars == <<disk, place, todo, voted, past>>

Kinds == {"log", "state"}
Places == {"own", "spare"}

(* Markers are numbers. The last three values are never committed. *)
Zero == 0
Stamp == 97
NoState == 98   \* a log awaits this if no state fits it
Whole == 99     \* and this if it is not kept apart

Empty == [committed |-> {}, prepared |-> {}, hasFiles |-> FALSE,
          data |-> [g \in Groups |-> "none"],       \* the history of each group's entries or state
          awaits |-> [g \in Groups |-> Whole],      \* of a log
          lost |-> {},                              \* of a log: the groups that need a repair
          writer |-> [g \in Groups |-> "any"]]      \* of a state: the log beside which a repair has written it
Used(history, markers) == [Empty EXCEPT !.committed = markers, !.hasFiles = TRUE, !.data = [g \in Groups |-> history]]
Content(what) == CASE what = "nothing" -> Empty
                   [] what = "earlier" -> Used("true", {})
                   [] what = "marked" -> Used("true", {1})
                   [] what = "trial" -> Used("trial", {2})

Init == \E own \in Own, spare \in Spare :
    /\ disk = [k \in Kinds |-> [own |-> Content(own), spare |-> Content(spare)]]
    /\ place = [k \in Kinds |-> "own"] /\ todo = <<>> /\ voted = "own"
    /\ past = [starts |-> 0, own |-> own, begun |-> {}, promised |-> [g \in Groups |-> "own"],
               wasLogReplaced |-> FALSE, wasLateAtFirst |-> FALSE]

Dir(k) == disk[k][place[k]]
Log == Dir("log")
State == Dir("state")
IsOwn == \A k \in Kinds : place[k] = "own"
IsOpen == todo = <<<<"serve">>>>

IsInherited(d) == "zero" \in Guards /\ d.hasFiles /\ d.committed \cup d.prepared = {}
Markers(d) == IF IsInherited(d) THEN {Zero} ELSE IF d.committed = {} THEN d.prepared \ {Stamp} ELSE d.committed
Has(d, m) == m \in Markers(d) \cup d.prepared
Committed == Log.committed \cup State.committed
Differ == Cardinality(Committed) > 1 \/ \E m \in Committed, k \in Kinds : ~Has(Dir(k), m)
Only(S) == IF Cardinality(S) = 1 THEN CHOOSE m \in S : TRUE ELSE NoState

Known == UNION {disk[k][p].committed \cup disk[k][p].prepared \cup {disk[k][p].awaits[g] : g \in Groups} : k \in Kinds, p \in Places}
Random == CHOOSE m \in 3..20 : m \notin Known

IsApart(g) == Log.data[g] # "none" /\ (("compare" \in Guards /\ Differ) \/ Log.awaits[g] # Whole)
IsOutdated(g) == voted # place["log"] /\ ("run" \in Guards \/ State.writer[g] \notin {"any", place["log"]})
Loads(g) == IsOpen /\ Log.data[g] # "none" /\ ~IsApart(g)
Votes(g) == Loads(g) /\ g \notin Log.lost /\ ~IsOutdated(g)

------------------------------------------------------------------------------------------------------------------------------------------
Is(step) == todo # <<>> /\ Head(todo)[1] = step
Argument(i) == Head(todo)[i + 1]
Then(steps) == todo' = steps \o Tail(todo)
Write(k, d) == disk' = [disk EXCEPT ![k][place[k]] = d] /\ Then(<<>>) /\ UNCHANGED <<place, voted, past>>
Plan(steps) == Then(steps) /\ UNCHANGED <<disk, place, voted, past>>

Committing(k, m) == <<<<"commit", k, m>>>> \o IF (Dir(k).committed \cup Dir(k).prepared) \subseteq {m, Stamp} THEN <<>> ELSE <<<<"drop", k, m>>>>
Marking(m) == (IF "phases" \in Guards THEN <<<<"prepare", "log", m>>, <<"prepare", "state", m>>>> ELSE <<>>)
              \o Committing("log", m) \o Committing("state", m)

Opened(d) == [d EXCEPT !.hasFiles = TRUE, !.prepared = IF d = Empty /\ "stamp" \in Guards THEN {Stamp} ELSE @]

(* After a stop or a crash. *)
\* Class: Volumes
Start ==
    /\ past.starts < StartsMax /\ place' \in [Kinds -> Places]
    /\ disk' = [k \in Kinds |-> [disk[k] EXCEPT ![place'[k]] = Opened(@)]]
    /\ todo' = <<<<"mark">>, <<"serve">>>>
    /\ past' = [past EXCEPT !.starts = @ + 1,
                            !.wasLateAtFirst = @ \/ \E k \in Kinds : place'[k] = "spare" /\ \E j \in Kinds : disk[j].own.committed = {}]
    /\ UNCHANGED voted

\* Class: MixedVolumes
Mark == Is("mark") /\ LET found == Only(Markers(State)) IN
    Plan(IF "back" \in Guards /\ found # NoState /\ \E g \in Groups : Log.awaits[g] = found
         THEN (IF Differ THEN <<<<"await">>>> ELSE <<>>) \o Marking(found) \o <<<<"cure", found>>>>
         ELSE IF Differ \/ \A k \in Kinds : Dir(k).committed # {} /\ Dir(k).prepared = {} THEN <<>>
         ELSE IF Committed # {} THEN Marking(Only(Committed))
         ELSE Marking(IF \E k \in Kinds : Has(Dir(k), Zero) THEN Zero ELSE Random))

\* Class: MarkerFiles
WriteMarker == (Is("prepare") \/ Is("commit") \/ Is("drop")) /\ LET d == Dir(Argument(1)) m == Argument(2) IN
    Write(Argument(1), CASE Is("prepare") -> [d EXCEPT !.prepared = @ \cup ({m} \ d.committed)]
                         [] Is("commit") -> [d EXCEPT !.committed = @ \cup {m}, !.prepared = @ \ {m, Stamp}]
                         [] Is("drop") -> [d EXCEPT !.committed = {m}, !.prepared = {}])

\* Class: MemberRecord
Await == Is("await") /\ Write("log", [Log EXCEPT !.awaits = [g \in Groups |->
    IF @[g] # Whole \/ "await" \notin Guards THEN @[g]
    ELSE IF g \in Log.lost \/ Log.data[g] = "none" THEN NoState ELSE Only(Markers(Log))]])

\* Class: MemberRecord
Cure == Is("cure") /\ Write("log", [Log EXCEPT !.awaits = [g \in Groups |-> IF @[g] = Argument(1) THEN Whole ELSE @[g]]])

(* A leader has demoted the member. *)
\* Class: DataReplacement
BeginRepair(g) ==
    LET marker == IF "fresh" \in Guards \/ Only(Markers(State)) = NoState THEN Random ELSE Only(Markers(State)) IN
    /\ IsOpen /\ past.own # "nothing" /\ (~Votes(g) \/ State.data[g] = "none")
    /\ disk' = [disk EXCEPT !["log"][place["log"]].lost = @ \cup {g},
                            !["log"][place["log"]].awaits[g] = IF @ # Whole /\ "begun" \in Guards THEN NoState ELSE @]
    /\ todo' = (IF Differ THEN <<<<"await">>>> \o Marking(marker) ELSE <<>>) \o <<<<"replace", g>>, <<"end", g>>>> \o todo
    /\ past' = [past EXCEPT !.begun = @ \cup {g}, !.wasLogReplaced = @ \/ place["log"] = "spare"]
    /\ UNCHANGED <<place, voted>>

\* Class: DataReplacement
Replace == Is("replace") /\ LET g == Argument(1) IN
    /\ disk' = [disk EXCEPT !["log"][place["log"]].data[g] = "true", !["state"][place["state"]].data[g] = "true",
                            !["state"][place["state"]].writer[g] = place["log"]]
    /\ Then(<<>>) /\ UNCHANGED <<place, voted, past>>

(* The member votes with this log. The peers accept it only once it has recorded its other losses. *)
\* Class: VotingRight
EndRepair == Is("end") /\ LET g == Argument(1) IN
    /\ disk' = [disk EXCEPT !["log"][place["log"]].awaits = [h \in Groups |-> IF h = g THEN Whole
                                                                ELSE IF IsOutdated(h) /\ @[h] # Whole THEN NoState ELSE @[h]],
                            !["log"][place["log"]].lost = (@ \cup {h \in Groups : IsOutdated(h)}) \ {g}]
    /\ voted' = place["log"] /\ past' = [past EXCEPT !.promised[g] = place["log"]]
    /\ Then(<<>>) /\ UNCHANGED place

Next == Start \/ Mark \/ WriteMarker \/ Await \/ Cure \/ Replace \/ EndRepair \/ \E g \in Groups : BeginRepair(g)
Spec == Init /\ [][Next]_vars
Symmetry == Permutations(Groups)

------------------------------------------------------------------------------------------------------------------------------------------
NoGroupIsMixed == \A g \in Groups : Loads(g) => State.data[g] \in {Log.data[g], "none"}

(* Only the first marking can take a mount point for a volume. The check of terms and indexes is all that protects such a host. *)
AMissingStateIsNoticed == \A g \in Groups : Loads(g) /\ State.data[g] = "none" => past.wasLateAtFirst

NoPromiseIsForgotten == \A g \in Groups : Votes(g) /\ Log.data[g] = "true" => past.promised[g] = place["log"]

ACrashIsNoLoss == IsOpen /\ IsOwn /\ past.own = "nothing" /\ ~past.wasLateAtFirst => ~Differ

AFalseAlarmHeals == IsOpen /\ IsOwn /\ past.own # "nothing" /\ ~past.wasLogReplaced => \A g \in Groups \ past.begun : Votes(g)

(* This does not hold: see "run". *)
ALateLogHeals == IsOpen /\ IsOwn /\ past.own # "nothing" => \A g \in Groups \ past.begun : Votes(g)
=============================================================================

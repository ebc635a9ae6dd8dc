------------------------------- MODULE Chains -------------------------------
(*
Two "backup run" processes share one destination. The first backs up machine a, and the second either machine. Machine b restarts, is restored
to an earlier state, or becomes a clone of a. Each of these events gives it a new run.
Somebody may empty the destination, and put the files back.

The guards. Without any one of them TLC finds a mixed chain, a wrong deletion, or a wrong latest state:
  run        A writer appends only to a chain with which it shares a run (ChainEnd).
  name       A chain's name does not depend only on the names in the destination (FileName.nextChain).
  stop       Without a run, a chain follows another only if that one's writer has stopped, or begins the new chain. A process that has
             left a chain follows no other run's (ChainEnd).
  compare    A comparison must prove that the source has that chain's end. A compaction can prevent that (ChainEnd).
  grown      Such a link ends if the older chain grows again (Lineage).
  period     A writer applies its own period only to chains with which it shares a run (Expiry).
  followers  Another chain also keeps the periods of the chains that follow it (Expiry).
  last       That chain keeps its last state, unless a later chain of its run or of its own writer has replaced it (Expiry).

The model leaves out time: all history is older than the short period, and newer than the long one. It also leaves out the cluster's
identity. A VM that is cloned with its memory keeps its run, and is left out too.
*)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS EventsMax, ChainsMax, Guards

Machines == {"a", "b"}
Writers == {1, 2}

VARIABLES
    machine,  \* its run, and its data as a sequence of unique writes
    writer,   \* the machine that it backs up, its period, and the last chain that it has written
    chains,   \* all chains that were ever begun
    events    \* counts the events, and so gives unique numbers
vars == <<machine, writer, chains, events>>

Has(guard) == guard \in Guards
IsPrefix(s, t) == Len(s) <= Len(t) /\ SubSeq(t, 1, Len(s)) = s
Max(set) == CHOOSE x \in set : \A y \in set : y <= x
Present == {c \in DOMAIN chains : chains[c].place = "here"}
Off == [at |-> "none", keep |-> "long", chain |-> 0]

Init ==
    /\ machine = [m \in Machines |-> [run |-> IF m = "a" THEN 0 ELSE EventsMax + 1, data |-> <<>>]]
    /\ writer = [w \in Writers |-> Off]
    /\ chains = <<>>
    /\ events = 0

Event == events < EventsMax /\ events' = events + 1

Put(m) == Event /\ machine' = [machine EXCEPT ![m].data = Append(@, events')] /\ UNCHANGED <<writer, chains>>

\* A restart, a restore, or a clone: m starts on any earlier state of any machine.
Boot(m) ==
    /\ Event
    /\ \E from \in Machines : \E n \in 0..Len(machine[from].data) :
        machine' = [machine EXCEPT ![m] = [run |-> events', data |-> SubSeq(machine[from].data, 1, n)]]
    /\ UNCHANGED <<writer, chains>>

\* The destination is emptied while no process runs, or gets its files back.
Move(from, to) ==
    /\ Event /\ \A w \in Writers : writer[w] = Off
    /\ \E c \in DOMAIN chains : chains[c].place = from
    /\ chains' = [c \in DOMAIN chains |-> IF chains[c].place = from THEN [chains[c] EXCEPT !.place = to] ELSE chains[c]]
    /\ UNCHANGED <<machine, writer>>

\* Lineage: whether chain n follows chain c.
Follows(n, c) ==
    \/ c < n /\ chains[c].run = chains[n].run
    \/ \E link \in chains[n].links : link.chain = c /\ (Has("grown") => link.data = chains[c].data /\ ~link.grown)

\* ChainEnd: w stores the present state of m, in an existing chain or a new one.
Store(w, m, keep) ==
    LET source == machine[m]
        Fits(c) == IsPrefix(chains[c].data, source.data)
        own == {c \in Present : Fits(c) /\ (Has("run") => chains[c].run = source.run)}
        free == {c \in Present : Has("stop") => IF writer[w] = Off THEN chains[c].stopped ELSE chains[c].run = chains[writer[w].chain].run}
        equal == {c \in free : Has("compare") => Fits(c)}
        Link(c) == [chain |-> c, data |-> chains[c].data, grown |-> FALSE]
        Grow(c, link) == IF link.chain = c THEN [link EXCEPT !.grown = TRUE] ELSE link
        Begin == \E before \in {equal, {}} :
            /\ Len(chains) < ChainsMax
            /\ chains' = Append(chains,
                [name |-> IF Has("name") THEN Len(chains) + 1 ELSE Max({0} \cup {chains[c].name : c \in Present}) + 1,
                 place |-> "here", run |-> source.run, runs |-> {source.run}, data |-> source.data, keep |-> keep,
                 stopped |-> FALSE, harmed |-> FALSE,
                 links |-> IF before = {} THEN {}
                           ELSE {Link(c) : c \in {c \in Present : c = Max(before) \/ Follows(Max(before), c)}}])
            /\ writer' = [writer EXCEPT ![w] = [at |-> m, keep |-> keep, chain |-> Len(chains) + 1]]
        Continue(c) ==
            /\ chains' = [n \in DOMAIN chains |->
                IF n = c THEN [chains[n] EXCEPT !.run = source.run, !.runs = @ \cup {source.run}, !.data = source.data,
                                                !.keep = keep, !.stopped = FALSE]
                ELSE [chains[n] EXCEPT !.links = {Grow(c, link) : link \in @}]]
            /\ writer' = [writer EXCEPT ![w] = [at |-> m, keep |-> keep, chain |-> c]]
    IN  /\ UNCHANGED <<machine, events>>
        /\ IF own = {} THEN Begin ELSE Continue(Max(own)) \/ Begin  \* A gap can always begin a chain.

Start(w) == writer[w] = Off /\ \E m \in (IF w = 1 THEN {"a"} ELSE Machines), keep \in {"short", "long"} : Store(w, m, keep)
Round(w) == writer[w] # Off /\ Store(w, writer[w].at, writer[w].keep)

\* A process that is killed records no stop. Neither does one that shares its chain, and stands by.
Exit(w) ==
    /\ writer[w] # Off
    /\ writer' = [writer EXCEPT ![w] = Off]
    /\ \/ UNCHANGED chains
       \/ /\ \A other \in Writers \ {w} : writer[other].chain # writer[w].chain
          /\ chains' = [chains EXCEPT ![writer[w].chain].stopped = TRUE]
    /\ UNCHANGED <<machine, events>>

\* Expiry. A deletion does harm if it takes history that the newest chain of that run keeps, or a last state that no other chain has.
Prune(w, c) ==
    LET n == writer[w].chain
        isOwn == c <= n /\ chains[c].run = chains[n].run
        isReplaced == \E f \in Present : /\ Follows(f, c)
                                         /\ IF chains[f].run = chains[c].run THEN Len(chains[c].data) <= Len(chains[f].data) ELSE ~chains[c].stopped
        isUnique == \A f \in Present \ {c} : ~IsPrefix(chains[c].data, chains[f].data)
        periods == IF isOwn \/ ~Has("period") THEN {writer[w].keep}
                   ELSE {chains[c].keep} \cup {chains[f].keep : f \in {f \in Present : Has("followers") /\ Follows(f, c)}}
        isWhole == c < n /\ (isOwn \/ isReplaced \/ ~Has("last"))
        wanted == chains[Max({f \in Present : chains[f].run = chains[c].run})].keep
    IN  /\ writer[w] # Off /\ n \in Present /\ periods = {"short"}
        /\ chains' = [chains EXCEPT ![c].place = IF isWhole THEN "gone" ELSE @,
                                    ![c].harmed = ~isOwn /\ (wanted = "long" \/ (isWhole /\ isUnique))]
        /\ UNCHANGED <<machine, writer, events>>

Next ==
    \/ Put("a") \/ Put("b") \/ Boot("b")
    \/ Move("here", "away") \/ Move("away", "here")
    \/ \E w \in Writers : Start(w) \/ Round(w) \/ Exit(w) \/ \E c \in Present : Prune(w, c)

Spec == Init /\ [][Next]_vars

\* ChainChoice: a restore needs no --chain. Two writers of one run can overlap, so the older chain must not be ahead.
HasLatest ==
    /\ Present # {}
    /\ \A c \in Present \ {Max(Present)} :
        Follows(Max(Present), c) /\ (chains[c].run = chains[Max(Present)].run => Len(chains[c].data) <= Len(chains[Max(Present)].data))

NoChainMixesRuns == \A c \in DOMAIN chains : Cardinality(chains[c].runs) = 1
NamesAreUnique == \A c, d \in DOMAIN chains : c # d => chains[c].name # chains[d].name
NoDeletionHarms == \A c \in DOMAIN chains : ~chains[c].harmed
LatestHasAllWrites == HasLatest => \A c \in Present : IsPrefix(chains[c].data, chains[Max(Present)].data)
\* A writer that a newer chain of its own run has overtaken looks like a killed one, until its next heartbeat.
LatestHidesNoLiveBackup ==
    HasLatest => \A w \in Writers :
        writer[w].chain = Max({-1} \cup {c \in Present : writer[w] # Off /\ chains[c].run = machine[writer[w].at].run})
            => chains[writer[w].chain].run = chains[Max(Present)].run
=============================================================================

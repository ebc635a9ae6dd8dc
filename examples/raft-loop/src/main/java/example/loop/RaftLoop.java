// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.RaftConfig;
import io.jangada.raft.RawNode;
import io.jangada.raft.ReadOutcome;
import io.jangada.raft.ReadState;
import io.jangada.raft.Ready;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.NodeLimits;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.MemoryStorage;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.Disk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One member of the store (etcd: raftNode). Any thread may propose, read and receive, because those
 * calls only fill the node's queues. All other work happens in {@link #handle}, on the node's loop.
 */
final class RaftLoop implements NetworkListener, AutoCloseable {
    /** The WAL and the network can serve many groups. This program has one. */
    private static final long GROUP = 1;
    /** Both limits are tiny, so that you can watch snapshots and segments come and go. */
    static final int ENTRIES_PER_SNAPSHOT = 20;
    private static final WalConfig WAL = WalConfig.DEFAULT.withSegmentBytes(64 << 10);

    final Node node;
    private final Options options;
    private final Network network;
    private final Trace trace;
    private final Map<String, CompletableFuture<Response>> waiting = new ConcurrentHashMap<>();

    // Only the loop may touch the fields below: unlike etcd's, MemoryStorage is not thread-safe.
    private final Wal wal;
    private final SnapshotStore snapshots;
    private final MemoryStorage storage = new MemoryStorage();
    private final Queue<ReadState> reads = new ArrayDeque<>();
    private Store store = new Store();
    private long appliedIndex;
    private long snapshotIndex;

    // Starting

    RaftLoop(Options options, Disk disk, Network network, Executor loop, RandomGenerator random)
            throws IOException, SnapshotOutOfDateException {
        this.options = options;
        this.network = network;
        trace = new Trace(options);
        WalRecovery recovery = Wal.open(disk, options.data().resolve("wal"), WAL,
                options.identity());
        wal = recovery.wal();
        // With a limit on its files, the store could delete the one that the WAL's mark still names.
        snapshots = SnapshotStore.open(disk, options.data().resolve("snap"), options.identity(),
                Integer.MAX_VALUE);
        Optional<WalRecovery.Group> saved = recovery.group(GROUP);
        // A member that has lost its log must not vote under its old ID: it has forgotten its promises.
        options.checkStart(saved.isPresent());
        if (saved.isPresent()) {
            recover(saved.get());
        }
        RawNode core = new RawNode(RaftConfig.builder(options.id(), storage, random).build());
        if (options.start() == Options.Start.BOOTSTRAP) {
            core.bootstrap(options.founders());
        }
        node = new Node(core, loop, NodeLimits.DEFAULT, this::handle);
    }

    private void recover(WalRecovery.Group saved) throws IOException, SnapshotOutOfDateException {
        // The WAL's mark names the snapshot. After a crash, the newest file may be ahead of the WAL.
        SnapshotMark mark = saved.mark();
        if (mark.index() > 0) {
            try (InputStream in = snapshots.at(GROUP, mark.id()).open()) {
                var snapshot = new Snapshot(mark.id(), mark.confState(),
                        Bytes.wrap(in.readAllBytes()));
                storage.applySnapshot(snapshot);
                restore(snapshot);
            }
        }
        storage.append(saved.entries());
        storage.setHardState(saved.hardState());
    }

    void start() throws IOException {
        network.start(this);
        node.start();
    }

    // Proposing

    CompletableFuture<Response> put(Command command) {
        CompletableFuture<Response> response = await(command);
        trace.step("propc", "Node.propose", command);
        node.propose(command.encode(), outcome -> proposed(command, outcome));
        return response;
    }

    CompletableFuture<Response> changeMember(Command command) {
        CompletableFuture<Response> response = await(command);
        trace.step("propc", "Node.proposeConfChange", command);
        node.proposeConfChange(command.toConfChange(), outcome -> proposed(command, outcome));
        return response;
    }

    /* Only a dropped proposal has certainly failed. Any other may be committed, or lost without notice. */
    private void proposed(Command command, ProposeOutcome outcome) {
        if (outcome instanceof ProposeOutcome.Dropped dropped) {
            respond(command, Response.refused(dropped.reason()));
        }
    }

    CompletableFuture<Response> get(Command read) {
        CompletableFuture<Response> response = await(read);
        trace.step("recvc", "Node.readIndex", read);
        // The context has a random ID. Otherwise a late response to an older read could match this one.
        node.readIndex(read.encode(), outcome -> {
            if (outcome instanceof ReadOutcome.Dropped dropped) {
                respond(read, Response.refused(dropped.reason()));
            }
        });
        return response;
    }

    private CompletableFuture<Response> await(Command command) {
        var response = new CompletableFuture<Response>();
        waiting.put(command.id(), response);
        var _ = response.whenComplete((result, failure) -> waiting.remove(command.id()));
        return response;
    }

    // Saving and sending

    private void handle(Ready ready) {
        try {
            trace.step("readyc", "ReadyHandler.handle", ready);
            save(ready);
            ready.messages().forEach(this::send);
            apply(ready);
            trace.step("advancec", "Node.advance", ready);
            node.advance();
        } catch (IOException | SnapshotOutOfDateException | CompactedException failure) {
            // The node stops, and so acknowledges nothing that the disk may have lost.
            throw new IllegalStateException("cannot handle a Ready: " + failure, failure);
        }
    }

    private void save(Ready ready) throws IOException, SnapshotOutOfDateException {
        Snapshot snapshot = ready.snapshot();
        if (!snapshot.isEmpty()) {
            writeAndMark(snapshot);
        }
        wal.append(GROUP, ready.hardState(), ready.entries());
        if (ready.mustSync()) {
            wal.force();
            trace.step("", "Wal.append, Wal.force", ready.entries());
        }

        if (!snapshot.isEmpty()) {
            storage.applySnapshot(snapshot);
            deleteFilesBefore(snapshot);
        }
        storage.append(ready.entries());
        trace.step("", "MemoryStorage.append", ready.entries());
    }

    private void writeAndMark(Snapshot snapshot) throws IOException {
        try (SnapshotWriter file = snapshots.begin(GROUP, snapshot.id(), snapshot.confState(), 0)) {
            file.write(snapshot.data().asByteBuffer());
            file.commit();
        }
        wal.mark(GROUP, new SnapshotMark(snapshot.id(), snapshot.confState()));
    }

    /* A restart needs these files until the snapshot's mark is durable. */
    private void deleteFilesBefore(Snapshot snapshot) throws IOException {
        snapshots.deleteBefore(GROUP, snapshot.index());
        wal.purge();
    }

    private void send(Message message) {
        trace.step("", "Network.send", message);
        if (message instanceof Message.InstallSnapshot install) {
            // A snapshot may not fit into a message, and the leader waits for the end of its transfer.
            network.sendSnapshot(GROUP, SnapshotTransfer.withData(install, Bytes.EMPTY),
                    new SnapshotTransfer.Source(install.snapshot().data()),
                    delivered -> node.reportSnapshot(install.to(), delivered));
        } else {
            network.send(GROUP, message);
        }
    }

    // Receiving

    @Override
    public boolean receive(long group, Message message) {
        trace.step("recvc", "Node.step", message);
        return node.step(message);
    }

    @Override
    public Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer) {
        return Optional.of(new SnapshotTransfer.Sink(offer.header(), new ByteArrayOutputStream(),
                message -> receive(group, message)));
    }

    @Override
    public void unreachable(long group, long peer) {
        node.reportUnreachable(peer);
    }

    /* A new or lagging member may not know the leader's address, so each member announces its own. */
    @Override
    public void connected(long peer) {
        network.sendNote(peer, Bytes.utf8(options.address().toString()));
    }

    @Override
    public void note(long from, Bytes address, Consumer<Bytes> reply) {
        connect(from, address);
    }

    private void connect(long member, Bytes address) {
        if (member != options.id()) {
            network.addPeer(new PeerAddress(member, List.of(Options.address(address.toUtf8()))));
        }
    }

    // Applying

    private void apply(Ready ready)
            throws IOException, SnapshotOutOfDateException, CompactedException {
        if (!ready.snapshot().isEmpty()) {
            restore(ready.snapshot());
        }
        boolean membersChanged = false;
        for (Entry entry : ready.committedEntries()) {
            trace.step("", "RaftLoop.apply", entry);
            if (entry.type() != EntryType.NORMAL) {
                // The entries of bootstrap come here too. Without them, a restart would find no members.
                membersChanged |= apply(
                        ConfChangeCodec.decode(entry.type(), entry.data()).orElseThrow());
            } else if (!entry.data().isEmpty()) { // A new leader appends an empty entry.
                Command put = Command.decode(entry.data());
                store.put(put.key(), put.value());
                respond(put, Response.DONE);
            }
            appliedIndex = entry.index();
        }
        serveReads(ready);
        // A new member ignores a snapshot that does not list it, so each change needs a new one.
        if (membersChanged || appliedIndex - snapshotIndex >= ENTRIES_PER_SNAPSHOT) {
            compact();
        }
    }

    private boolean apply(ConfChange change) {
        Command command = Command.decode(change.context());
        if (!store.maybeChangeMember(command)) { // All members reject the same changes.
            respond(command, Response.CONFLICT);
            return false;
        }
        // The future completes after this handler returns, so the handler must not wait for it.
        var _ = node.applyConfChange(change);
        if (command.value().isEmpty()) {
            network.forgetPeer(command.member());
        } else {
            connect(command.member(), command.value());
        }
        respond(command, Response.DONE);
        return true;
    }

    private void serveReads(Ready ready) {
        ready.droppedReads().forEach(
                read -> respond(Command.decode(read.context()), Response.refused(read.reason())));
        reads.addAll(ready.readStates());
        while (!reads.isEmpty() && reads.element().index() <= appliedIndex) {
            Command read = Command.decode(reads.remove().context());
            respond(read, store.get(read.key()).map(Response::found).orElse(Response.ABSENT));
        }
    }

    /* A client waits only on the member that it has called. */
    private void respond(Command command, Response response) {
        CompletableFuture<Response> client = waiting.get(command.id());
        if (client != null) {
            trace.step("", "RaftLoop.respond", command);
            client.complete(response);
        }
    }

    // Snapshots and stopping

    private void compact() throws IOException, SnapshotOutOfDateException, CompactedException {
        ConfState voters = ConfState.ofVoters(List.copyOf(store.members().keySet()));
        Snapshot snapshot = storage.createSnapshot(appliedIndex, voters, store.encode());
        writeAndMark(snapshot);
        wal.force();
        deleteFilesBefore(snapshot);
        if (snapshotIndex >= storage.firstIndex()) {
            storage.compact(snapshotIndex); // Later entries stay, for slow followers.
        }
        snapshotIndex = appliedIndex;
    }

    private void restore(Snapshot snapshot) {
        store = Store.decode(snapshot.data());
        store.members().forEach(this::connect);
        appliedIndex = snapshot.index();
        snapshotIndex = snapshot.index();
    }

    /** Call this after the node has stopped. */
    @Override
    public void close() throws IOException {
        network.close();
        wal.close();
    }
}

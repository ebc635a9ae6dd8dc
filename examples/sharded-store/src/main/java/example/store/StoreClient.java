// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.client.CallResult;
import io.jangada.client.RaftClient;
import io.jangada.client.ReadAnswer;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends each request to the shard that owns its key. Reads and writes are linearizable. Calls block, and throw an
 * {@link IllegalArgumentException} for an invalid request. Thread-safe: its only state is a copy of the map, which may be stale anyway.
 */
public final class StoreClient implements AutoCloseable {
    static final long CLUSTER = 7;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final RaftClient raft;
    private final List<HostPort> founders;
    private final Duration patience;
    private volatile ShardMap cached = ShardMap.NONE;

    private interface Request {
        Reply sendTo(long shard) throws StoreException;
    }

    /** The client waits for {@code patience} for each group's answer, and as long for the end of a split. */
    public StoreClient(List<HostPort> founders, Duration patience) throws IOException {
        this.founders = List.copyOf(founders);
        this.patience = patience;
        raft = RaftClient.builder(CLUSTER, founders).timeout(patience).open();
    }

    public Optional<String> get(String key) throws StoreException, InterruptedException {
        Reply reply = route(key, shard -> read(shard, key));
        return reply.equals(Reply.ABSENT) ? Optional.empty() : Optional.of(reply.text());
    }

    public void put(String key, String value) throws StoreException, InterruptedException {
        route(key, shard -> call(shard, "put " + key + " " + value));
    }

    /** Returns the new length of the value, in bytes. */
    public int append(String key, String suffix) throws StoreException, InterruptedException {
        return Integer
                .parseInt(route(key, shard -> call(shard, "append " + key + " " + suffix)).text());
    }

    public void delete(String key) throws StoreException, InterruptedException {
        route(key, shard -> call(shard, "delete " + key));
    }

    /*
     * A write goes to another shard only after WRONG_SHARD, which proves that the first shard will never apply it. If a reply is lost, the
     * RaftClient asks the same shard again. That shard's session returns the first result, even if the key has left meanwhile.
     */
    private Reply route(String key, Request request) throws StoreException, InterruptedException {
        if (key.isEmpty() || key.contains(" ")) {
            throw new IllegalArgumentException("a key must be one word, not '" + key + "'");
        }
        ShardMap known = cached;
        long shard = (known.version() == 0 ? currentMap() : known).ownerOf(key).id();
        Reply reply = request.sendTo(shard);
        while (reply.equals(Reply.WRONG_SHARD)) {
            shard = nextOwner(key, shard);
            reply = request.sendTo(shard);
        }
        return reply;
    }

    private long nextOwner(String key, long former) throws StoreException, InterruptedException {
        long began = System.nanoTime();
        while (System.nanoTime() - began < patience.toNanos()) {
            long owner = currentMap().ownerOf(key).id();
            if (owner != former) {
                return owner;
            }
            Thread.sleep(PAUSE);
        }
        throw StoreException.refused("shard " + former + " is still splitting");
    }

    ShardMap currentMap() throws StoreException {
        ShardMap known = cached;
        Reply reply = read(Directory.GROUP, Long.toString(known.version()));
        ShardMap current = reply.equals(Reply.ABSENT) ? known : ShardMap.parse(reply.text());
        cached = current;
        return current;
    }

    String init(int shardCount) throws StoreException {
        return call(Directory.GROUP, "init " + shardCount + " " + Addresses.format(founders))
                .text();
    }

    String split(long shard) throws StoreException {
        return call(Directory.GROUP, "split " + shard).text();
    }

    String addHost(HostPort address) throws StoreException {
        return call(Directory.GROUP, "add-host " + address).text();
    }

    /** Reports that the shard's plan is carried out. Does not block. */
    CompletableFuture<CallResult> finish(Shard shard) {
        return raft.call(Directory.GROUP, Bytes.utf8("finish " + shard));
    }

    private Reply call(long group, String command) throws StoreException {
        Reply reply = switch (raft.call(group, Bytes.utf8(command)).join()) {
            case CallResult.Applied applied -> Reply.CODEC.decode(applied.result());
            case CallResult.Refused refused -> throw StoreException.refused(refused.explanation());
            case CallResult.Unknown unknown -> throw StoreException.unknown(unknown.explanation());
        };
        if (reply.status() == Reply.Status.INVALID) {
            throw new IllegalArgumentException(reply.text());
        }
        return reply;
    }

    private Reply read(long group, String query) throws StoreException {
        return switch (raft.read(group, Consistency.LINEARIZABLE, Bytes.utf8(query)).join()) {
            case ReadAnswer.Answered answered -> Reply.CODEC.decode(answered.value());
            case ReadAnswer.Refused refused -> throw StoreException.refused(refused.explanation());
        };
    }

    @Override
    public void close() {
        raft.close();
    }
}

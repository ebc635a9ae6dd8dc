// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The state machine of one shard. Its own log decides which slots it owns, so a client with a stale map cannot read or write in the wrong
 * place. One thread at a time calls it; any thread may call {@link #slots}.
 */
final class ShardMachine implements StagedStateMachine<Reply> {
    static final int VALUE_BYTES_MAX = 512 * 1024;

    /** Stores the group of a new shard durably. After a crash, the same call may come again. */
    interface Children {
        void create(long child, List<Long> voters, Rows.Source rows) throws IOException;
    }

    private final Database database;
    private final long id;
    private final Slots firstSlots;
    private final Children children;
    /** The staged values by their keys; a deleted key has none. */
    private final Map<String, Optional<Bytes>> staged = new HashMap<>();
    private boolean isSplitStaged;
    private AppliedState position = AppliedState.NONE;
    private volatile Slots slots = Slots.NONE;

    /** The shard owns {@code firstSlots} if it begins empty. Otherwise, its state has the slots. */
    ShardMachine(Database database, long id, Slots firstSlots, Children children) {
        this.database = database;
        this.id = id;
        this.firstSlots = firstSlots;
        this.children = children;
    }

    Slots slots() {
        return slots;
    }

    Reply get(String key) {
        if (!slots.contains(Slots.of(key))) {
            return Reply.WRONG_SHARD;
        }
        try {
            return database.get(id, Rows.value(key)).map(value -> Reply.ok(value.toUtf8()))
                    .orElse(Reply.ABSENT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public AppliedState recover() throws IOException {
        staged.clear();
        isSplitStaged = false;
        position = database.get(id, Rows.POSITION).map(AppliedState::decode)
                .orElse(AppliedState.NONE);
        slots = position.index() == 0
                ? Slots.NONE
                : Slots.parse(database.get(id, Rows.SLOTS).orElseThrow().toUtf8());
        return position;
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        database.clear(id);
        database.put(id, Rows.SLOTS, Bytes.utf8(firstSlots.toString()));
        database.put(id, Rows.POSITION, first.encode());
        recover();
    }

    @Override
    public Reply stage(Command command) throws IOException {
        return switch (ShardCommand.parse(command.data().toUtf8())) {
            case ShardCommand.Write write when !slots.contains(Slots.of(write.key())) ->
                Reply.WRONG_SHARD;
            case ShardCommand.Put(String key, String value) -> put(key, Bytes.utf8(value));
            case ShardCommand.Append(String key, String suffix) ->
                put(key, latest(key).orElse(Bytes.EMPTY).concat(Bytes.utf8(suffix)));
            case ShardCommand.Delete(String key) -> {
                staged.put(key, Optional.empty());
                yield Reply.DONE;
            }
            case ShardCommand.Split(long child, int slot) -> split(child, slot);
            case ShardCommand.Malformed(String why) -> Reply.invalid(why);
        };
    }

    private Optional<Bytes> latest(String key) throws IOException {
        return staged.containsKey(key) ? staged.get(key) : database.get(id, Rows.value(key));
    }

    private Reply put(String key, Bytes value) {
        if (value.size() > VALUE_BYTES_MAX) {
            return Reply.invalid(
                    "a value has at most " + VALUE_BYTES_MAX + " bytes, not " + value.size());
        }
        staged.put(key, Optional.of(value));
        return Reply.ok(Integer.toString(value.size()));
    }

    /* The child is durable before this shard drops the rows. The sessions stay here, to answer repetitions of earlier calls. */
    private Reply split(long child, int slot) throws IOException {
        if (slots.contains(slot)) { // Otherwise the command is a repetition.
            Slots upper = new Slots(slot, slots.to());
            children.create(child, position.confState().voters(), sink -> send(upper, sink));
            slots = new Slots(slots.from(), slot);
            isSplitStaged = true;
        }
        return Reply.DONE;
    }

    private void send(Slots part, Rows.Sink sink) throws IOException {
        sink.accept(Rows.SLOTS, Bytes.utf8(part.toString()));
        Map<Bytes, Optional<Bytes>> newer = stagedRows(part);
        try (Database.View view = database.view()) {
            view.scan(id, Rows.firstOf(part.from()), Rows.firstOf(part.to()), (key, value) -> {
                if (!newer.containsKey(key)) {
                    sink.accept(key, value);
                }
            });
        }
        for (var row : newer.entrySet()) {
            if (row.getValue().isPresent()) {
                sink.accept(row.getKey(), row.getValue().get());
            }
        }
    }

    private Map<Bytes, Optional<Bytes>> stagedRows(Slots part) {
        Map<Bytes, Optional<Bytes>> rows = new HashMap<>();
        staged.forEach((key, value) -> {
            if (part.contains(Slots.of(key))) {
                rows.put(Rows.value(key), value);
            }
        });
        return rows;
    }

    @Override
    public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows)
            throws IOException {
        position = new AppliedState(last, position.confState());
        Map<Bytes, Optional<Bytes>> rows = stagedRows(slots);
        putRows.forEach((key, value) -> rows.put(Rows.SESSIONS.concat(key), Optional.of(value)));
        deletedRows.forEach(key -> rows.put(Rows.SESSIONS.concat(key), Optional.empty()));
        rows.put(Rows.POSITION, Optional.of(position.encode()));
        if (isSplitStaged) {
            rows.put(Rows.SLOTS, Optional.of(Bytes.utf8(slots.toString())));
        }
        database.write(id, rows, isSplitStaged ? Rows.firstOf(slots.to()) : Rows.END);
        staged.clear();
        isSplitStaged = false;
    }

    @Override
    public void readSessionRows(BiConsumer<Bytes, Bytes> rows) throws IOException {
        try (Database.View view = database.view()) {
            view.scan(id, Rows.SESSIONS, Rows.VALUES,
                    (key, value) -> rows.accept(key.slice(Rows.SESSIONS.size(), key.size()),
                            value));
        }
    }

    @Override
    public void applyConfChange(EntryId entry, ConfChange change, ConfState result) {
        position = new AppliedState(entry, result);
        try {
            database.put(id, Rows.POSITION, position.encode());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public StateSnapshot snapshot() {
        return new ShardSnapshot(database, database.view(), id, position);
    }

    @Override
    public boolean hasFileSnapshots() {
        return true;
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        database.clear(id);
        Rows.read(in, (key, value) -> database.put(id, key, value));
        finishRestore(at);
    }

    @Override
    public void restoreFiles(AppliedState at, Path directory) throws IOException {
        database.clear(id);
        database.ingest(directory.resolve(ShardSnapshot.FILE));
        finishRestore(at);
    }

    /* The position comes last. After a crash before it, recover() finds no state, and the host repeats the restore. */
    private void finishRestore(AppliedState at) throws IOException {
        database.put(id, Rows.POSITION, at.encode());
        database.sync();
        recover();
    }
}

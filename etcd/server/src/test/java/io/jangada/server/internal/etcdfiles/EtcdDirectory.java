// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.bbolt.BoltWriter;
import io.jangada.raft.model.ConfChangeType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Writes a data directory in the format of etcd 3.7, so that tests need no etcd. The database has the given members and keys; the log has
 * the given entries, all committed unless the test says otherwise. {@link #version} chooses an older format.
 */
public final class EtcdDirectory {
    static final long SELF = 1;
    private static final long TERM = 2;
    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int SNAPSHOT = 5;

    private final Path dataDir;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final CRC32C crc = new CRC32C();
    private final List<String> members;
    private final long applied;
    private long index;
    private long term;
    private int keys;
    private long lease;
    private long commitMax = Long.MAX_VALUE;
    private List<Long> removed = List.of();
    private final Map<String, ByteBuffer> meta = new TreeMap<>(
            Map.of("storageVersion", text("3.7.0")));

    /**
     * The directory of member {@code self}.
     *
     * @param applied the index of the last entry whose effect the database has
     * @param members in the database, as JSON, with the IDs from 1 on
     */
    public EtcdDirectory(Path dataDir, long self, long applied, List<String> members) {
        this.members = members;
        this.dataDir = dataDir;
        this.applied = applied;
        this.index = applied;
        this.term = applied == 0 ? 1 : TERM;
        record(METADATA, message(self, 0xcL));
    }

    /** The directory of a cluster with one member, whose log continues at index 11. */
    static EtcdDirectory in(Path dataDir) {
        return new EtcdDirectory(dataDir, SELF, 10, List.of(json(SELF, 2, "")));
    }

    /** The directory of an etcd that has not yet written its database. The first entry adds member 1. */
    static EtcdDirectory justFounded(Path dataDir) {
        EtcdDirectory directory = new EtcdDirectory(dataDir, SELF, 0, List.of()).change(
                ConfChangeType.ADD_NODE,
                SELF, json(SELF, 2, ""));
        directory.term = TERM;
        return directory;
    }

    /** A member in etcd's JSON, with a peer URL on loopback and {@code more} fields. */
    public static String json(long id, int port, String more) {
        return "{\"id\":" + id + ",\"peerURLs\":[\"http://127.0.0.1:" + port + "\"]" + more + "}";
    }

    /** Puts {@code count} keys that begin with "key" into the database, in revision 2 and with the lease {@code id}. */
    EtcdDirectory keys(int count, long id) {
        keys = count;
        lease = id;
        return this;
    }

    /** Gives the database the format of a release such as "3.5". */
    EtcdDirectory version(String minor) {
        meta.compute("storageVersion",
                (_, _) -> minor.equals("3.5") ? null : text(minor + ".0"));
        return this;
    }

    /** Puts a copy of Raft's ConfState into the database. */
    EtcdDirectory confState(List<Long> voters, List<Long> learners) {
        meta.put("confState", text("{\"voters\":" + voters + ",\"learners\":" + learners + "}"));
        return this;
    }

    /** Marks {@code id} as removed in the database. */
    EtcdDirectory removed(long id) {
        removed = List.of(id);
        return this;
    }

    /** Gives the next entry the index {@code next}. */
    EtcdDirectory logFrom(long next) {
        index = next - 1;
        return this;
    }

    EtcdDirectory commitTo(long last) {
        commitMax = last;
        return this;
    }

    /** Writes a Raft snapshot with the v2 store {@code json}. The log continues after it. */
    EtcdDirectory snapshot(long at, List<Long> voters, List<Long> learners, String json)
            throws IOException {
        UnknownFieldSet.Builder confState = UnknownFieldSet.newBuilder();
        voters.forEach(id -> confState.mergeField(1,
                UnknownFieldSet.Field.newBuilder().addVarint(id).build()));
        learners.forEach(id -> confState.mergeField(2,
                UnknownFieldSet.Field.newBuilder().addVarint(id).build()));
        ByteString snapshot = message(json, message(confState.build().toByteString(), at, TERM));
        CRC32C checksum = new CRC32C();
        checksum.update(snapshot.toByteArray());
        Files.write(snapshotFile(at), message(checksum.getValue(), snapshot).toByteArray());
        record(SNAPSHOT, message(at, TERM));
        return logFrom(at + 1);
    }

    Path snapshotFile(long at) throws IOException {
        return Files.createDirectories(dataDir.resolve("member/snap"))
                .resolve("%016x-%016x.snap".formatted(TERM, at));
    }

    public EtcdDirectory request(InternalRaftRequest.Builder request) {
        return data(request.build().toByteString());
    }

    EtcdDirectory data(ByteString data) {
        record(ENTRY, message(0L, term, ++index, data));
        return this;
    }

    EtcdDirectory change(ConfChangeType type, long id, String context) {
        long number = switch (type) {
            case ADD_NODE -> 0;
            case REMOVE_NODE -> 1;
            case UPDATE_NODE -> 2;
            case ADD_LEARNER_NODE -> 3;
        };
        record(ENTRY, message(1L, term, ++index, message(0L, number, id, context)));
        return this;
    }

    /** A protobuf message whose fields have the numbers from 1 on. Each is a Long, a String or a ByteString. */
    static ByteString message(Object... fields) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < fields.length; i++) {
            UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
            message.addField(i + 1, (switch (fields[i]) {
                case Long number -> field.addVarint(number);
                case String text -> field.addLengthDelimited(ByteString.copyFromUtf8(text));
                default -> field.addLengthDelimited((ByteString) fields[i]);
            }).build());
        }
        return message.build().toByteString();
    }

    private void record(long type, ByteString content) {
        crc.update(content.asReadOnlyByteBuffer());
        byte[] record = message(type, crc.getValue(), content).toByteArray();
        long padding = -record.length & 7;
        long frame = record.length | (padding == 0 ? 0 : (0x80 | padding) << 56);
        log.writeBytes(number(Long.reverseBytes(frame)).array());
        log.writeBytes(record);
        log.writeBytes(new byte[(int) padding]);
    }

    /** Writes the files, and returns the data directory. */
    public Path write() throws IOException {
        record(STATE, message(TERM, SELF, Math.min(index, commitMax)));
        Files.write(Files.createDirectories(dataDir.resolve("member/wal"))
                .resolve("0000000000000000-0000000000000000.wal"), log.toByteArray());
        try (FileChannel file = FileChannel.open(
                Files.createDirectories(dataDir.resolve("member/snap")).resolve("db"),
                StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            BoltWriter database = new BoltWriter(file);
            writeKeys(database);
            if (applied > 0) {
                database.bucket("members");
                for (int i = 0; i < members.size(); i++) {
                    database.put(text(Integer.toHexString(i + 1)), text(members.get(i)));
                }
                database.bucket("members_removed");
                for (long id : removed) {
                    database.put(text(Long.toHexString(id)), text("removed"));
                }
                writeMeta(database);
            }
            var _ = database.finish();
        }
        return dataDir;
    }

    private void writeMeta(BoltWriter database) throws IOException {
        meta.put("consistent_index", number(applied));
        meta.put("term", number(TERM));
        database.bucket("meta");
        for (Map.Entry<String, ByteBuffer> row : meta.entrySet()) {
            database.put(text(row.getKey()), row.getValue());
        }
    }

    private void writeKeys(BoltWriter database) throws IOException {
        database.bucket("key");
        for (int i = 0; i < keys; i++) {
            database.put(ByteBuffer.allocate(17).putLong(2).put((byte) '_').putLong(i).flip(),
                    ByteBuffer.wrap(KeyValue.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key" + (1_000_000 + i))).setVersion(1)
                            .setCreateRevision(2).setModRevision(2).setLease(lease).build()
                            .toByteArray()));
        }
        database.bucket("lease");
        if (lease != 0) {
            database.put(number(lease), message(lease, 1_000L).asReadOnlyByteBuffer());
        }
    }

    private static ByteBuffer text(String text) {
        return StandardCharsets.UTF_8.encode(text);
    }

    private static ByteBuffer number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).flip();
    }
}

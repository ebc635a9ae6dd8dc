// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Table;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.Command;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.EmptyState;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.restore.MemberExport;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests backups of a stopped member. Its latest data may be in the state on disk or only in the log. */
@Tag("slow")
class StoppedMemberTest {
    private static final ByteString FIRST = ByteString.copyFromUtf8("first");
    private static final ByteString LAST = ByteString.copyFromUtf8("last");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void backupOfAStoppedFollowerHasTheEntriesItKnewAsCommitted() throws Exception {
        Path data;
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            members.put(0, FIRST, FIRST);
            members.put(0, LAST, LAST);
            while (!members.get(2, LAST).equals(LAST)) { // JUnit's time limit ends this.
                Thread.onSpinWait();
            }
            data = members.directory(2);
        }
        deleteState(data);

        assertThat(restored(save(data), FIRST)).isEqualTo(FIRST);
    }

    /** The leader may have acknowledged the write. The change that removes this member comes first, and must not stop the rest. */
    @Test
    void backupHasTheUncommittedWritesAndTheDirectoryStaysAsItIs() throws Exception {
        Path data;
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            members.put(2, FIRST, FIRST);
            data = members.directory(2);
        }
        EntryId last = appendUncommitted(data);
        Files.delete(data.resolve("member/identity.copy"));
        Map<Path, ByteString> before = files(data);
        Path file = Files.createFile(Files.createDirectory(folder.resolve("to")).resolve("file"));

        MemberExport.LogEnd log = MemberExport.export(ServerConfig.builder("any", data).build(),
                file);

        assertThat(log)
                .isEqualTo(new MemberExport.LogEnd(last.term(), last.index(), 2, log.origin()));
        assertThat(log.origin().history()).isNotZero();
        assertThat(files(data).equals(before)).as("the directory is unchanged").isTrue();
        assertThat(folder.resolve("to").toFile().list()).containsExactly("file");
        assertThat(restored(file, LAST)).isEqualTo(LAST);
    }

    /** Appends the removal of the member, an empty entry and a put, and returns the put. The entries before are committed. */
    private static EntryId appendUncommitted(Path data) throws Exception {
        WalIdentity identity;
        try (DataDirectory directory = DataDirectory.open(data, () -> {
            throw new AssertionError("no member in " + data);
        })) {
            identity = new WalIdentity(directory.identity().clusterId(),
                    directory.identity().memberId());
        }
        WalRecovery found = Wal.open(new FileDisk(), data.resolve("member/wal"), WalConfig.DEFAULT,
                identity);
        try (Wal wal = found.wal()) {
            WalRecovery.Group group = found.group(DataDirectory.GROUP).orElseThrow();
            long term = group.hardState().term() + 1;
            long index = group.lastIndex();
            ConfChange removal = new ConfChange.V1(0,
                    new ConfChangeSingle(ConfChangeType.REMOVE_NODE, identity.memberId()),
                    Bytes.EMPTY);
            Command put = new Command(term, index + 3, Bytes.wrap(InternalRaftRequest.newBuilder()
                    .setPut(PutRequest.newBuilder().setKey(LAST).setValue(LAST)).build()
                    .toByteArray()));
            wal.append(DataDirectory.GROUP, new HardState(term, 0, index), List.of(
                    new Entry(term, index + 1, EntryType.CONF_CHANGE,
                            ConfChangeCodec.encode(removal)),
                    new Entry(term, index + 2, EntryType.NORMAL, Bytes.EMPTY), put.entry()));
            wal.force();
            return put.id();
        }
    }

    /** Version 1 refuses the deep transaction, and version 2 applies it. Only the format of the log tells the version. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1"})
    void emptyStateOfAnEarlierReleaseAppliesTheLogByItsVersion(int format, long keys)
            throws Exception {
        Path data = folder.resolve("data");
        writeDeepTransaction(data);
        setFormat(data.resolve("member/wal/%016x.wal".formatted(1)), format);
        try (SnapshotFile saved = SnapshotFile.open(save(data))) {
            assertThat(saved.status().keys()).isEqualTo(keys);
        }
    }

    /*
     * The header has 64 bytes: the format at 8, and the checksum of the others at 12. Behind it, the formats differ only in unwritten
     * space, where format 1 has zeros for the word "free".
     */
    private static void setFormat(Path segment, int format) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        ByteBuffer file = ByteBuffer.wrap(bytes).putInt(8, format);
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, 12);
        crc.update(bytes, 16, 48);
        file.putInt(12, (int) crc.getValue());
        for (int at = 64; format == 1 && at < bytes.length; at += Long.BYTES) {
            if (file.getLong(at) == 0x66726565L) {
                file.putLong(at, 0);
            }
        }
        Files.write(segment, bytes);
    }

    @Test
    void memberThatDoesNotKnowItsClustersVersionIsNotSaved() throws Exception {
        Path data = folder.resolve("data");
        writeDeepTransaction(data);
        try (MvccStore store = MvccStore
                .open(RocksBackend.open(data.resolve("member/db"), RocksLimits.DEFAULT))) {
            EmptyState.begin(store, new FileDisk(), folder.resolve("no log"), new WalIdentity(1, 1),
                    false);
        }
        assertThatThrownBy(() -> save(data)).isInstanceOf(StartException.class)
                .hasMessageContaining("save the snapshot from a different member");
    }

    private static void writeDeepTransaction(Path data) throws Exception {
        DataDirectory.Identity identity = DataDirectory.Identity.of(OneMember.config(data).build());
        DataDirectory.open(data, () -> identity).close();
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(LAST).setValue(LAST)));
        for (int i = 0; i < 60; i++) {
            txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
        }
        Bytes command = Bytes
                .wrap(InternalRaftRequest.newBuilder().setTxn(txn).build().toByteArray());
        try (Wal wal = Wal.open(new FileDisk(), data.resolve("member/wal"), WalConfig.DEFAULT,
                new WalIdentity(identity.clusterId(), identity.memberId())).wal()) {
            wal.mark(DataDirectory.GROUP, new SnapshotMark(new EntryId(1, 1),
                    ConfState.ofVoters(List.of(identity.memberId()))));
            wal.append(DataDirectory.GROUP, new HardState(2, 0, 2),
                    List.of(new Command(2, 2, command).entry()));
            wal.force();
        }
    }

    @Test
    void backupOfAStoppedSingleMemberHasAllAcknowledgedWrites() throws Exception {
        Path data = folder.resolve("data");
        try (OneMember member = OneMember.start(data)) {
            var _ = KVGrpc.newBlockingStub(member.channel())
                    .put(PutRequest.newBuilder().setKey(LAST).setValue(LAST).build());
            assertThatThrownBy(() -> save(data)).isInstanceOf(StartException.class)
                    .hasMessageContaining("is in use by another process");
        }
        deleteState(data);

        assertThat(restored(save(data), LAST)).isEqualTo(LAST);
    }

    @Test
    void directoryWithoutAMemberIsRefusedAndNotChanged() throws Exception {
        assertThatThrownBy(() -> save(folder.resolve("nothing")))
                .isInstanceOf(StartException.class).hasMessageContaining("there is no member in");
        assertThat(folder.resolve("nothing")).doesNotExist();

        Path data = folder.resolve("data");
        OneMember.start(data).close();
        Files.move(data.resolve("member/wal"), folder.resolve("wal"));
        assertThatThrownBy(() -> save(data)).isInstanceOf(StartException.class)
                .hasMessageContaining("--wal-dir");
        assertThat(data.resolve("member/wal")).doesNotExist();

        Files.move(folder.resolve("wal"), data.resolve("member/wal"));
        Files.createFile(data.resolve("member/rebuild"));
        assertThatThrownBy(() -> save(data)).isInstanceOf(StartException.class)
                .hasMessageContaining("rebuild is damaged");

        Files.delete(data.resolve("member/rebuild"));
        for (var step : List.of(Quarantine.Step.DAMAGED, Quarantine.Step.LEFT,
                Quarantine.Step.DIFFERS)) {
            Quarantine.recorded(data.resolve("member")).record(step, Map.of());
            assertThatThrownBy(() -> save(data)).isInstanceOf(StartException.class)
                    .hasMessageContaining("is not reliable");
        }
    }

    /** A member also starts with only the copy of its file member/identity. */
    @Test
    void copyOfTheIdentityFileIsEnough() throws Exception {
        Path data = folder.resolve("data");
        try (OneMember member = OneMember.start(data)) {
            var _ = KVGrpc.newBlockingStub(member.channel())
                    .put(PutRequest.newBuilder().setKey(LAST).setValue(LAST).build());
        }
        Files.delete(data.resolve("member/identity"));
        assertThat(save(data)).isNotEmptyFile();
    }

    @Test
    void stateOfALaterVersionIsRefusedAndNotChanged() throws Exception {
        Path data = folder.resolve("data");
        OneMember.start(data).close();
        Path database = data.resolve("member/db");
        ByteString applied = ByteString.copyFromUtf8("oapplied");
        try (RocksBackend rows = RocksBackend.open(database, RocksLimits.DEFAULT)) {
            Batch later = new Batch();
            try (BackendSnapshot now = rows.snapshot()) {
                later.put(Table.META, applied, ByteString.copyFrom(new byte[]{99})
                        .concat(now.get(Table.META, applied).orElseThrow().substring(1)));
            }
            rows.write(later);
            rows.persist();
        }
        Map<Path, ByteString> before = files(database);
        assertThatThrownBy(() -> save(data)).isInstanceOf(StartException.class)
                .hasMessageContaining("99");
        assertThatThrownBy(() -> OneMember.start(data)).isInstanceOf(StartException.class)
                .hasMessageContaining("99");
        assertThat(files(database)).isEqualTo(before);
    }

    private static Map<Path, ByteString> files(Path directory) throws IOException {
        Map<Path, ByteString> found = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                found.put(file, ByteString.copyFrom(Files.readAllBytes(file)));
            }
        }
        return found;
    }

    private Path save(Path data) throws Exception {
        Path file = Files.createTempFile(folder, "snapshot", "");
        StoppedMember.save(ServerConfig.builder("any", data).build(), file);
        return file;
    }

    private ByteString restored(Path file, ByteString key) throws Exception {
        ServerConfig config = OneMember.config(folder.resolve("restored")).build();
        var _ = Restoration.restore(config, file, false, RevisionBump.NONE);
        try (OneMember member = OneMember.start(config)) {
            return KVGrpc.newBlockingStub(member.channel())
                    .range(RangeRequest.newBuilder().setKey(key).build()).getKvs(0).getValue();
        }
    }

    /* Deletes the state, as if the member had crashed before any of it was durable. */
    private static void deleteState(Path data) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(data.resolve("member/db"))) {
            files = all.filter(file -> !file.toString().endsWith(".marker")).toList();
        }
        for (Path file : files) {
            Files.delete(file);
        }
    }
}

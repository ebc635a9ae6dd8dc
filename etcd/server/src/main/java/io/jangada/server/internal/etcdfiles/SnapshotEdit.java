// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.internal.Users;
import io.jangada.api.lease.Lease;
import io.jangada.bbolt.BoltWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Another state for the cluster of a snapshot (etcd: server/storage/schema). It keeps the members and the version of the format, and has
 * no alarms. Blocks.
 *
 * @param compactRevision a compaction that the history has finished; 0 for none
 * @param leases the TTLs in seconds
 */
public record SnapshotEdit(History history, long compactRevision, Map<Long, Long> leases,
        Users users) {

    private static final int POSITION_BYTES = 17;

    /** Passes the changes of keys on, in the order of their revisions. */
    public interface History {
        void read(SnapshotContent.Rows rows) throws IOException;
    }

    /** The row key of a put (etcd: mvcc.BucketKeyToBytes). */
    public static ByteString putAt(long revision, long sub) {
        return ByteString.copyFrom(ByteBuffer.allocate(POSITION_BYTES).putLong(revision)
                .put((byte) '_').putLong(sub).flip());
    }

    /** The row key of a deletion. */
    public static ByteString deletionAt(long revision, long sub) {
        return putAt(revision, sub).concat(ByteString.copyFromUtf8("t"));
    }

    /** Whether the row with this key is a deletion. */
    public static boolean isDeletion(ByteBuffer position) {
        return position.remaining() > POSITION_BYTES;
    }

    /** Writes the database, without a SHA-256, to the empty {@code file}. */
    public void write(SnapshotContent base, FileChannel file) throws IOException {
        BoltWriter out = new BoltWriter(file);
        out.bucket("alarm");
        named(out, "auth", Map.of("authRevision", number(users.getRevision()), "authEnabled",
                ByteString.copyFrom(new byte[]{(byte) (users.getEnabled() ? 1 : 0)})));
        bucket(out, "authRoles", users.getRolesList(), Role::getName, Role::toByteString);
        bucket(out, "authUsers", users.getUsersList(), User::getName, User::toByteString);
        named(out, "cluster", base.named("cluster"));
        out.bucket("key");
        history.read(out::put);
        bucket(out, "lease", leases.entrySet(), lease -> number(lease.getKey()),
                lease -> Lease.newBuilder().setID(lease.getKey()).setTTL(lease.getValue()).build()
                        .toByteString());
        named(out, "members", base.named("members"));
        named(out, "members_removed", base.named("members_removed"));
        Map<String, ByteString> meta = base.named("meta");
        if (compactRevision > 0) {
            meta.put("scheduledCompactRev", putAt(compactRevision, 0));
            meta.put("finishedCompactRev", putAt(compactRevision, 0));
        }
        named(out, "meta", meta);
        out.finish();
    }

    /** Turns the database in {@code file} into a snapshot. {@code meter} gets the length of each part that this has read. */
    public static void appendSha256(FileChannel file, LongConsumer meter) throws IOException {
        MessageDigest digest = SnapshotFile.sha256();
        ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
        for (file.position(0); file.read(buffer.clear()) >= 0;) {
            meter.accept(buffer.position());
            digest.update(buffer.flip());
        }
        Channels.newOutputStream(file).write(digest.digest());
    }

    private static void named(BoltWriter out, String bucket, Map<String, ByteString> rows)
            throws IOException {
        bucket(out, bucket, rows.entrySet(), row -> ByteString.copyFromUtf8(row.getKey()),
                Map.Entry::getValue);
    }

    private static <T> void bucket(BoltWriter out, String bucket, Collection<T> rows,
            Function<T, ByteString> key, Function<T, ByteString> value) throws IOException {
        out.bucket(bucket);
        for (T row : rows.stream()
                .sorted(Comparator.comparing(key, ByteString.unsignedLexicographicalComparator()))
                .toList()) {
            out.put(key.apply(row).asReadOnlyByteBuffer(), value.apply(row).asReadOnlyByteBuffer());
        }
    }

    private static ByteString number(long number) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
    }
}

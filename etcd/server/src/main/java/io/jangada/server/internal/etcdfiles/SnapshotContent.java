// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.internal.Users;
import io.jangada.api.lease.Lease;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.bbolt.BoltReader;
import io.jangada.bbolt.BoltVisitor;
import io.jangada.server.internal.apply.Fences;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.sizes.EncodedMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads the parts of a snapshot one by one, without a store (etcd: server/storage/schema). Blocks. The caller closes the file. */
public record SnapshotContent(FileChannel file, long bytes) {

    private static final ByteString DISABLED = ByteString.copyFrom(new byte[1]);

    /** Takes a row of a bucket. The buffers are valid only during the call. */
    public interface Rows {
        void row(ByteBuffer key, ByteBuffer value) throws IOException;
    }

    /** Passes the changes of keys on, in the order of their revisions. */
    public void history(Rows rows) {
        read("key", rows);
    }

    private void read(String bucket, Rows rows) {
        try {
            BoltReader.open(file, bytes).read(bucket::equals, new BoltVisitor() {
                @Override
                public void bucket(String name) {}

                @Override
                public void row(ByteBuffer key, ByteBuffer value) throws IOException {
                    rows.row(key, value);
                }
            });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The revision of the state. This reads the whole history. */
    public long revision() {
        AtomicLong last = new AtomicLong(1);
        history((key, _) -> last.set(key.getLong()));
        return Math.max(last.get(), compactRevision());
    }

    /** The events of {@code revision} that no compaction has removed. This reads the whole history. */
    public List<Event> events(long revision) {
        List<Event> events = new ArrayList<>();
        history((key, value) -> {
            boolean isDeletion = SnapshotEdit.isDeletion(key);
            if (key.getLong() == revision) {
                events.add(Event.newBuilder()
                        .setType(isDeletion ? Event.EventType.DELETE : Event.EventType.PUT)
                        .setKv(KeyValue.parseFrom(value).toBuilder().setModRevision(revision))
                        .build());
            }
        });
        events.removeIf(event -> event.getKv().getKey().isEmpty()); // Such a row only raises the revision.
        return events;
    }

    /** 0 if the cluster has never compacted. */
    public long compactRevision() {
        Map<String, ByteString> meta = named("meta");
        return Math.max(number(meta.get("scheduledCompactRev")),
                number(meta.get("finishedCompactRev")));
    }

    /** The TTL of each lease, in seconds. */
    public Map<Long, Long> leases() {
        Map<Long, Long> leases = new HashMap<>();
        read("lease", (key, value) -> leases.put(key.getLong(), Lease.parseFrom(value).getTTL()));
        return leases;
    }

    /** The users and roles. */
    public Users users() {
        Map<String, ByteString> auth = named("auth");
        Users.Builder users = Users.newBuilder().setRevision(number(auth.get("authRevision")))
                .setEnabled(!auth.getOrDefault("authEnabled", DISABLED).equals(DISABLED));
        read("authUsers", (_, value) -> users
                .addUsers(EncodedMessage.parse(User.getDefaultInstance(),
                        ByteString.copyFrom(value))));
        read("authRoles", (_, value) -> users
                .addRoles(EncodedMessage.parse(Role.getDefaultInstance(),
                        ByteString.copyFrom(value))));
        return users.build();
    }

    /** Whether a move had closed the cluster: by a fence, or by the read-only roles of an etcd that follows. A restore keeps both. */
    public boolean isClosedByAMove() {
        List<AlarmMember> alarms = new ArrayList<>();
        read("alarm", (key, _) -> alarms.add(AlarmMember.parseFrom(key)));
        return alarms.stream().anyMatch(Fences::isFence)
                || named("authRoles").keySet().stream()
                        .anyMatch(role -> role.startsWith(StoredStandby.ETCD_MARK));
    }

    Map<String, ByteString> named(String bucket) {
        Map<String, ByteString> rows = new HashMap<>();
        read(bucket, (key, value) -> rows.put(ByteString.copyFrom(key).toStringUtf8(),
                ByteString.copyFrom(value)));
        return rows;
    }

    private static long number(@Nullable ByteString stored) {
        return stored == null ? 0 : stored.asReadOnlyByteBuffer().getLong();
    }
}

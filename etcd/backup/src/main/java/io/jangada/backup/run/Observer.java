// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import com.google.common.collect.Sets;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupObservation;
import io.jangada.api.internal.Users;
import io.jangada.backup.identity.Identities;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.UserReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what no watch shows: the compaction, and the changes of leases and users. After a failure, make a new one. */
final class Observer implements AutoCloseable {
    /** An ID can be granted again with another TTL between two rounds. So each round reads this many known leases again, in turn. */
    static final int REREAD_LEASES_MAX = 32;
    /** Each try to read etcd's users costs a snapshot. So this many rounds skip them after a failure. */
    static final int USERS_PAUSE_ROUNDS = 12;

    private final Job job;
    private final Side source;
    private final UserReader users;
    /** etcd shows its users only in a snapshot, for which the revisions must not wait. */
    private final ExecutorService userThread = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("backup-users").factory());
    private @Nullable Future<Users> newUsers;
    private Users stamp;
    private int usersPauseRounds;
    /** The TTLs, with the lease first that was read longest ago. */
    private final Map<Long, Long> leases = new LinkedHashMap<>();
    private boolean isFirst = true;
    private long lastMillis;

    /** Observes the changes after the segment {@code last}. */
    Observer(Job job, Side source, BackupHeader last) {
        this.job = job;
        this.source = source;
        users = userReader(job, source);
        stamp = last.getUsersStamp();
        lastMillis = last.getTimeMillis();
    }

    static UserReader userReader(Job job, Side side) {
        return new UserReader(side,
                () -> Download.of(side, job.settings().tempDir(), job.files().progress()));
    }

    /**
     * The compaction and the users come first, so that they are not newer than the round's time and revision.
     *
     * @param stored the last segment. A revision may have brought it a time that no round has seen
     */
    Round observe(BackupHeader stored) {
        long compactRevision = source.compactRevision();
        BackupObservation.Builder seen = BackupObservation.newBuilder()
                .setCompactRevision(compactRevision > 1 ? compactRevision : 0);
        changedUsers().ifPresent(seen::setUsers);
        long timeMillis = job.nowMillis();
        if (timeMillis < Math.max(lastMillis, stored.getTimeMillis())
                - ChainState.CLOCK_STEP_MILLIS_MAX) {
            throw Calls.notYet(ChainState.CLOCK_BACK.meaning);
        }
        long revision = source.revision();
        readLeases(seen);
        Round round = new Round(revision, timeMillis, lastMillis, Optional.of(seen.build()),
                hash(compactRevision), Identities.read(source));
        lastMillis = Math.max(lastMillis, timeMillis);
        isFirst = false;
        return round;
    }

    private long hash(long compactRevision) {
        Hasher hash = Hashing.sha256().newHasher().putLong(compactRevision)
                .putBytes(stamp.toByteArray());
        leases.keySet().stream().sorted().forEach(hash::putLong);
        return hash.hash().asLong();
    }

    private void readLeases(BackupObservation.Builder seen) {
        Set<Long> ids = LeaseReader.ids(source);
        seen.setHasAllLeases(isFirst).addAllEndedLeases(Sets.difference(leases.keySet(), ids));
        leases.keySet().retainAll(ids);
        List<Long> asked = Stream.concat(leases.keySet().stream().limit(REREAD_LEASES_MAX),
                Sets.difference(ids, leases.keySet()).stream()).toList();
        LeaseReader.ttls(source, asked).forEach((id, ttl) -> {
            if (!ttl.equals(leases.remove(id))) {
                seen.putGrantedLeases(id, ttl);
            }
            leases.put(id, ttl);
        });
    }

    private Optional<Users> changedUsers() {
        if (usersPauseRounds > 0) {
            usersPauseRounds--;
            return Optional.empty();
        }
        if (newUsers == null) {
            if (users.stamp().equals(stamp)) {
                return Optional.empty();
            }
            newUsers = userThread.submit(userReader(job, source.fork())::all);
        }
        try {
            Users read = newUsers.get(job.settings().round().toNanos() / 4, TimeUnit.NANOSECONDS);
            newUsers = null;
            stamp = UserReader.stampOf(read);
            return Optional.of(read);
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException failed) {
            newUsers = null;
            usersPauseRounds = USERS_PAUSE_ROUNDS;
            job.failed("read the users",
                    failed.getCause() instanceof Exception cause ? cause : failed);
            return Optional.empty();
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }

    @Override
    public void close() {
        userThread.shutdownNow();
    }
}

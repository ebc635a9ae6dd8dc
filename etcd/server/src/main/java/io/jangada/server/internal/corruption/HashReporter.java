// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.corruption;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.CorruptCheck;
import io.jangada.api.etcd.CorruptHash;
import io.jangada.api.etcd.CorruptReport;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.MvccException;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers checks: it hashes this member's data on a reader thread, and reports the hash in the log. History is hashed when it is compacted,
 * and the hash is kept for later checks. The server loop owns these hashes.
 */
final class HashReporter {
    /** The number of compactions whose hashes are kept, as in etcd. */
    static final int COMPACTIONS_MAX = 10;

    private static final Logger LOGGER = LoggerFactory.getLogger(HashReporter.class);
    private static final int FORMAT = 1;

    private final LocalMember member;
    private final BooleanSupplier isRebuilt;
    private final Deque<CorruptHash> compactions = new ArrayDeque<>();

    HashReporter(LocalMember member, BooleanSupplier isRebuilt) {
        this.member = member;
        this.isRebuilt = isRebuilt;
    }

    /** An entry asks for hashes, and the store has exactly the state after that entry. Apply loop. */
    void asked(long check, CorruptCheck.Subject subject) {
        switch (subject) {
            case STATE -> onReader(view -> report(check, List.of(state(view))));
            case COMPACTIONS -> member.loop()
                    .execute(() -> report(check, List.copyOf(compactions)));
            case UNRECOGNIZED -> {
            }
        }
    }

    /** The history was just compacted up to {@code revision}. Apply loop. */
    void compacted(long revision) {
        onReader(view -> {
            CorruptHash hash = history(view, revision);
            member.loop().execute(() -> {
                compactions.addLast(hash);
                if (compactions.size() > COMPACTIONS_MAX) {
                    compactions.removeFirst();
                }
            });
        });
    }

    private void onReader(Consumer<ReadView> work) {
        ReadView view = member.store().view();
        boolean taken = false;
        try {
            member.readers().execute(() -> {
                try (view) {
                    work.accept(view);
                }
            });
            taken = true;
        } catch (RejectedExecutionException _) {
            LOGGER.warn(
                    "this member skipped computing its hash for a corruption check, because too many reads are queued");
        } finally {
            if (!taken) {
                view.close();
            }
        }
    }

    /* If the state cannot be read, the hash is 0, which differs from the others'. */
    private static CorruptHash state(ReadView view) {
        long hash = 0;
        try {
            hash = view.stateHash();
        } catch (CorruptStoreException damaged) {
            LOGGER.error(
                    "the corruption check cannot read this member's database, and reports a hash mismatch: check"
                            + " the disk for errors revision={}",
                    view.revision(), damaged);
        }
        return hash(view.revision(), view.compactRevision(), hash);
    }

    private static CorruptHash history(ReadView view, long revision) {
        try {
            KvHash hash = view.hashKv(revision);
            return hash(revision, hash.compactRevision(), hash.hash());
        } catch (CorruptStoreException | MvccException damaged) {
            LOGGER.error(
                    "the compaction hash check cannot read this member's key history, and will report a hash"
                            + " mismatch: check the disk for errors revision={}",
                    revision, damaged);
            return hash(revision, view.compactRevision(), -1);
        }
    }

    private static CorruptHash hash(long revision, long compactRevision, long hash) {
        return CorruptHash.newBuilder().setFormat(FORMAT).setRevision(revision)
                .setCompactRevision(compactRevision).setHash(hash).build();
    }

    private void report(long check, List<CorruptHash> hashes) {
        CorruptReport report = CorruptReport.newBuilder().setCheck(check)
                .setMemberID(member.memberId()).addAllHashes(hashes)
                .setRebuilt(isRebuilt.getAsBoolean()).build();
        member.propose(Caller.MEMBER,
                InternalRaftRequest.newBuilder().setCorruptReport(report).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {}

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.warn(
                                "failed to report this member's hashes, so this corruption check may not cover"
                                        + " it check={} error=\"{}\"",
                                check, error);
                    }
                });
    }
}

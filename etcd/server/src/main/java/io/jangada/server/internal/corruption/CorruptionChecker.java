// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.corruption;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.CorruptCheck;
import io.jangada.api.etcd.CorruptReport;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.ReadView;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.internal.apply.Fences;
import io.jangada.server.internal.apply.HashChecks;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds members whose data differs from the other members', with entries in the log. One entry asks for hashes. Each member then hashes its
 * state right after that entry, and reports the hash in an entry of its own. So all members reach the same result at the same entry, and
 * the alarm becomes a part of the state.
 *
 * <p>The apply loop reports applied entries; the server loop owns everything else.
 */
public final class CorruptionChecker {
    private static final Logger LOGGER = LoggerFactory.getLogger(CorruptionChecker.class);
    private static final long REBUILT_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final CorruptionConfig config;
    private final long memberId;
    private final BooleanSupplier isRebuilding;
    private final Consumer<Boolean> named;
    private Set<Long> previous = Set.of();
    private boolean checkIsOpen;
    /** By subject, the last check that this member has asked for, until all voters have reported. */
    private final Map<CorruptCheck.Subject, Long> unfinished = new EnumMap<>(
            CorruptCheck.Subject.class);
    private @Nullable InitialCheck initial;
    /** The apply loop writes it when alarms change; the server loop reads it. */
    private volatile Set<Long> corrupt = Set.of();
    /** The starting thread writes it once; the apply loop reads it. */
    private volatile @Nullable Started started;

    /** The parts that exist once the member runs. */
    private record Started(LocalMember member, HashReporter reporter, CompactionHashes hashes) {}

    /**
     * A checker that only handles alarms until it is started.
     *
     * @param isRebuilding whether the other members are rebuilding this member's state
     * @param named gets whether a CORRUPT alarm is raised for this member; the apply loop calls it when alarms change
     */
    public CorruptionChecker(CorruptionConfig config, long memberId, BooleanSupplier isRebuilding,
            Consumer<Boolean> named) {
        this.config = config;
        this.memberId = memberId;
        this.isRebuilding = isRebuilding;
        this.named = named;
    }

    /** Starts to answer checks, and to request them as configured, until the loop of {@code member} ends. Call it once. */
    public void start(LocalMember member) {
        started = new Started(member, new HashReporter(member, isRebuilding),
                new CompactionHashes(member.store(), member.readers(),
                        CompactionHashes.STATE_BYTES_MAX));
        if (config.checkTime().compareTo(Duration.ZERO) > 0) {
            repeat(member, CorruptCheck.Subject.STATE, config.checkTime());
        }
        if (config.compactHashCheck()) {
            repeat(member, CorruptCheck.Subject.COMPACTIONS, config.compactHashCheckTime());
        }
        checkAfterRebuild(member);
    }

    /**
     * Compares this member's data with the other members'. Call it after {@link #start}.
     *
     * @param end gets true if this member may serve, and false if the others have different data; the server loop calls it once
     */
    public void checkInitially(LocalMember member, Consumer<Boolean> end) {
        InitialCheck check = new InitialCheck(member,
                outcome -> end.accept(outcome != InitialCheck.Outcome.DIFFERENT));
        member.loop().execute(() -> initial = check);
        member.loop().execute(check::start);
    }

    private void repeat(LocalMember member, CorruptCheck.Subject subject, Duration pause) {
        member.loop().schedule(() -> {
            if (member.status().isLeader() && member.status().confState().voters().size() > 1) {
                ask(member, subject);
            }
            repeat(member, subject, pause);
        }, pause.toNanos());
    }

    private void ask(LocalMember member, CorruptCheck.Subject subject) {
        if (checkIsOpen) {
            return; // The previous check has not been applied yet.
        }
        checkIsOpen = true;
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setCorruptCheck(CorruptCheck.newBuilder().setSubject(subject)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        long check = ((CorruptReport) response).getCheck();
                        member.loop().execute(() -> {
                            checkIsOpen = false;
                            unfinished.put(subject, check);
                        });
                    }

                    @Override
                    public void failed(EtcdError error) {
                        LOGGER.warn(
                                "corruption check failed to request the members' hashes, retrying at the next"
                                        + " interval error=\"{}\"",
                                error);
                        member.loop().execute(() -> checkIsOpen = false);
                    }
                });
    }

    /* After a rebuild, this member requests a check, which confirms its data and so lowers its alarm. */
    private void checkAfterRebuild(LocalMember member) {
        if (isRebuilding.getAsBoolean() && corrupt.contains(memberId)
                && member.status().confState().voters().contains(memberId)
                && member.status().leader() != 0) {
            ask(member, CorruptCheck.Subject.STATE);
        }
        member.loop().schedule(() -> checkAfterRebuild(member), REBUILT_CHECK_NANOS);
    }

    /** An entry asks for hashes. Apply loop: see {@link io.jangada.server.internal.apply.ApplyObserver#checkAsked}. */
    public void checkAsked(long index, CorruptCheck check) {
        Started present = started;
        if (present != null) {
            present.reporter.asked(index, check.getSubject());
        }
    }

    /** A member has reported its hashes. Apply loop. */
    public void checkReported(long index) {
        Started present = started;
        if (present != null) {
            present.member.loop().execute(() -> {
                if (initial != null) {
                    initial.reported(index);
                }
                unfinished.entrySet().removeIf(asked -> asked.getValue() == index
                        && logIfFinished(present.member, asked.getKey(), index));
            });
        }
    }

    /*
     * Logs a line once all voters have reported, so that an operator can see that the checks run. A
     * difference is logged separately.
     */
    private static boolean logIfFinished(LocalMember member, CorruptCheck.Subject subject,
            long check) {
        List<Long> reporters;
        try (ReadView view = member.store().view()) {
            reporters = HashChecks.reports(view, check).stream().map(CorruptReport::getMemberID)
                    .toList();
        }
        boolean isFinished = reporters.containsAll(member.status().confState().voters());
        if (isFinished) {
            LOGGER.info(subject == CorruptCheck.Subject.COMPACTIONS
                    ? "finished compaction hash check members={}"
                    : "finished peer corruption check members={}", reporters.size());
        }
        return isFinished;
    }

    /**
     * The history is compacted up to {@code revision}. Apply loop: see {@link io.jangada.server.internal.apply.ApplyObserver#compacted(long, long)}.
     */
    public void compacted(long revision, long before) {
        Started present = started;
        if (present != null) {
            present.hashes.compacted(revision, before);
            if (config.compactHashCheck()) {
                present.reporter.compacted(revision);
            }
        }
    }

    /** A snapshot has replaced the state. Apply loop. */
    public void restored() {
        Started present = started;
        if (present != null) {
            present.hashes.clear();
        }
    }

    /**
     * The hash that HashKV gave for {@code revision} before the history was compacted there, possibly not yet complete. Empty if there was
     * no such compaction recently. Any thread.
     */
    public Optional<CompletableFuture<KvHash>> hashBeforeCompaction(long revision) {
        Started present = started;
        return present == null ? Optional.empty() : present.hashes.find(revision);
    }

    /**
     * The alarms have changed. Apply loop.
     *
     * @param raised all alarms that are raised now
     */
    public void alarms(List<AlarmMember> raised) {
        Set<Long> now = new TreeSet<>();
        raised.stream().filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
                .filter(alarm -> alarm.getMemberID() == memberId || !Fences.isFence(alarm))
                .forEach(alarm -> now.add(alarm.getMemberID()));
        for (long member : now) {
            if (!previous.contains(member)) {
                LOGGER.error(
                        "member has different data than the other members: alarm CORRUPT member={} hint=\"{}\"",
                        Long.toHexString(member), hint(member));
            }
        }
        previous = now;
        corrupt = now;
        named.accept(now.contains(memberId));
    }

    private static String hint(long member) {
        String cause = member == 0
                ? "the alarm does not identify the corrupt member, for example because no majority agrees on a hash; "
                : "";
        return cause + "all writes fail: see docs/server/durability.md#members-whose-data-differs";
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.storage.Storage;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * The configuration of a core (etcd raft: Config). Immutable, except the storage, the random
 * generator and the tracer, which belong to the core's thread.
 *
 * @param id this member's ID; not 0, and not -1 or -2, which mean the member's own threads in
 *     etcd's wire format
 * @param storage the stable log
 * @param random draws the election timeouts; the core has no other source of randomness
 * @param tracer receives the core's events
 * @param electionTimeoutTicks the least number of ticks without a leader before a member
 *     campaigns; each time, the core draws a random number in [electionTimeoutTicks,
 *     2·electionTimeoutTicks) (Raft thesis 3.4)
 * @param heartbeatTicks the number of ticks between heartbeats; below electionTimeoutTicks
 * @param campaignDelayTicks the number of additional ticks that this member waits, so that
 *     others are elected first. It acts as a priority; 0 is the highest. With a delay of
 *     electionTimeoutTicks, the member is the last choice, but still prevents a group without a
 *     leader
 * @param appliedIndex the last index that the state machine has already applied; 0 to apply
 *     everything after the snapshot. The core skips the membership changes up to this index too, so
 *     the storage's initial {@code ConfState} must include them
 * @param asyncStorageWrites whether the caller writes through {@link Ready#storageAppend} and
 *     {@link Ready#storageApply}
 * @param maxMessageBytes the size of the encoded entries in one append; 0 for one entry at a
 *     time
 * @param maxCommittedBytes the size of the encoded entries that are issued for applying and not
 *     yet applied; 0 for maxMessageBytes
 * @param maxUncommittedBytes the payload that a leader accepts before it commits, including the
 *     uncommitted entries of earlier terms; 0 for no limit
 * @param maxUnstableBytes the payload, plus 64 bytes for each entry, that a follower holds
 *     while its storage writes; a single append may exceed it. The follower refuses further
 *     appends, and sends the refusal once there is room. 0 for no limit
 * @param maxInflightMessages the number of appends on their way to a peer
 * @param maxInflightBytes the payload on its way to a peer; a single append may exceed it; 0
 *     for no limit
 * @param checkQuorum whether a leader steps down if it has not heard from a quorum for an election
 *     timeout (Raft thesis 6.2), and whether members that hear from a leader refuse to vote (4.2.3)
 * @param preVote whether a member asks the others before it raises its term to campaign (Raft
 *     thesis 9.6)
 * @param readOnly how a leader makes reads linearizable; LEASE needs checkQuorum
 * @param leasePromiseNanos with LEASE, the time for which a member that has heard from its leader
 *     neither votes nor campaigns, by its own clock. Use the same value on all members, about an
 *     election timeout. 0 for no promise, so that each read asks a quorum
 * @param leaseDriftPercent with LEASE, the greatest difference between the rates of two members'
 *     clocks; the lease is shorter than the promise by this percentage
 * @param forwardProposals whether a follower forwards proposals to the leader
 * @param validateConfChanges whether a leader refuses changes that cannot be applied
 * @param stepDownOnRemoval whether a leader steps down when it is removed or becomes a learner
 * @param stepDownOnStalledStorage whether a leader steps down if its own log writer has made no
 *     progress for an election timeout, while other members have committed entries that it still
 *     has to write
 * @param pendingReadsMax the number of reads that wait for a quorum on a leader
 */
public record RaftConfig(
        long id,
        Storage storage,
        RandomGenerator random,
        RaftTracer tracer,
        int electionTimeoutTicks,
        int heartbeatTicks,
        int campaignDelayTicks,
        long appliedIndex,
        boolean asyncStorageWrites,
        long maxMessageBytes,
        long maxCommittedBytes,
        long maxUncommittedBytes,
        long maxUnstableBytes,
        int maxInflightMessages,
        long maxInflightBytes,
        boolean checkQuorum,
        boolean preVote,
        ReadOnlyMode readOnly,
        long leasePromiseNanos,
        int leaseDriftPercent,
        boolean forwardProposals,
        boolean validateConfChanges,
        boolean stepDownOnRemoval,
        boolean stepDownOnStalledStorage,
        int pendingReadsMax) {

    /** The largest election timeout, in ticks. */
    public static final int ELECTION_TIMEOUT_TICKS_MAX = 1 << 20;

    /**
     * Checks every value. A {@code maxCommittedBytes} of 0 becomes {@code maxMessageBytes}.
     *
     * @throws InvalidConfigException if a value is out of bounds; the message has the value and
     *     the bound
     */
    public RaftConfig {
        Objects.requireNonNull(storage, "storage");
        Objects.requireNonNull(random, "random");
        Objects.requireNonNull(tracer, "tracer");
        Objects.requireNonNull(readOnly, "readOnly");
        require(id != 0 && id != -1 && id != -2, "id", id, "a value other than 0, -1 and -2");
        atLeast(1, heartbeatTicks, "heartbeatTicks");
        require(electionTimeoutTicks > heartbeatTicks
                && electionTimeoutTicks <= ELECTION_TIMEOUT_TICKS_MAX,
                "electionTimeoutTicks", electionTimeoutTicks, "above heartbeatTicks "
                        + heartbeatTicks + " and at most " + ELECTION_TIMEOUT_TICKS_MAX);
        require(campaignDelayTicks >= 0 && campaignDelayTicks <= ELECTION_TIMEOUT_TICKS_MAX,
                "campaignDelayTicks", campaignDelayTicks,
                "between 0 and " + ELECTION_TIMEOUT_TICKS_MAX);
        atLeast(0, appliedIndex, "appliedIndex");
        atLeast(0, maxMessageBytes, "maxMessageBytes");
        atLeast(0, maxCommittedBytes, "maxCommittedBytes");
        atLeast(0, maxUncommittedBytes, "maxUncommittedBytes");
        atLeast(0, maxUnstableBytes, "maxUnstableBytes");
        atLeast(1, maxInflightMessages, "maxInflightMessages");
        require(maxInflightBytes == 0 || maxInflightBytes >= maxMessageBytes,
                "maxInflightBytes", maxInflightBytes,
                "0 or at least maxMessageBytes " + maxMessageBytes);
        atLeast(1, pendingReadsMax, "pendingReadsMax");
        if (readOnly == ReadOnlyMode.LEASE && !checkQuorum) {
            throw new InvalidConfigException("checkQuorum", "false", "true when readOnly is LEASE");
        }
        atLeast(0, leasePromiseNanos, "leasePromiseNanos");
        require(leaseDriftPercent >= 0 && leaseDriftPercent <= 99, "leaseDriftPercent",
                leaseDriftPercent, "between 0 and 99");
        maxCommittedBytes = maxCommittedBytes == 0 ? maxMessageBytes : maxCommittedBytes;
    }

    private static void atLeast(long least, long value, String name) {
        require(value >= least, name, value, "at least " + least);
    }

    private static void require(boolean holds, String name, long value, String bound) {
        if (!holds) {
            throw new InvalidConfigException(name, Long.toString(value), bound);
        }
    }

    /** Whether this configuration uses leases. */
    boolean usesLease() {
        return readOnly == ReadOnlyMode.LEASE && leasePromiseNanos > 0;
    }

    /** A builder with default values for all other components. */
    public static Builder builder(long id, Storage storage, RandomGenerator random) {
        return new Builder(id, storage, random);
    }

    /** Builds a {@link RaftConfig} from the defaults. Not thread-safe. */
    public static final class Builder {
        private final long id;
        private final Storage storage;
        private final RandomGenerator random;
        private RaftTracer tracer = RaftTracer.NONE;
        private int electionTimeoutTicks = 10;
        private int heartbeatTicks = 1;
        private int campaignDelayTicks;
        private long appliedIndex;
        private boolean asyncStorageWrites;
        private long maxMessageBytes = 512 * 1024;
        private long maxCommittedBytes = 8 * 1024 * 1024;
        private long maxUncommittedBytes = 64 * 1024 * 1024;
        private long maxUnstableBytes = 256 * 1024 * 1024;
        private int maxInflightMessages = 256;
        private long maxInflightBytes = 64 * 1024 * 1024;
        private boolean checkQuorum = true;
        private boolean preVote = true;
        private ReadOnlyMode readOnly = ReadOnlyMode.SAFE;
        private long leasePromiseNanos;
        private int leaseDriftPercent = 20;
        private boolean forwardProposals = true;
        private boolean validateConfChanges = true;
        private boolean stepDownOnRemoval = true;
        private boolean stepDownOnStalledStorage = true;
        private int pendingReadsMax = 10_000;

        private Builder(long id, Storage storage, RandomGenerator random) {
            this.id = id;
            this.storage = storage;
            this.random = random;
        }

        /** Default: none. */
        public Builder tracer(RaftTracer value) {
            tracer = value;
            return this;
        }

        /** Default: 10. */
        public Builder electionTimeoutTicks(int value) {
            electionTimeoutTicks = value;
            return this;
        }

        /** Default: 1. */
        public Builder heartbeatTicks(int value) {
            heartbeatTicks = value;
            return this;
        }

        /** Default: 0, the highest priority. */
        public Builder campaignDelayTicks(int value) {
            campaignDelayTicks = value;
            return this;
        }

        /** Default: 0. */
        public Builder appliedIndex(long value) {
            appliedIndex = value;
            return this;
        }

        /** Default: false. */
        public Builder asyncStorageWrites(boolean value) {
            asyncStorageWrites = value;
            return this;
        }

        /** Default: 512 KiB. */
        public Builder maxMessageBytes(long value) {
            maxMessageBytes = value;
            return this;
        }

        /** Default: 8 MiB. */
        public Builder maxCommittedBytes(long value) {
            maxCommittedBytes = value;
            return this;
        }

        /** Default: 64 MiB. */
        public Builder maxUncommittedBytes(long value) {
            maxUncommittedBytes = value;
            return this;
        }

        /** Default: 256 MiB. */
        public Builder maxUnstableBytes(long value) {
            maxUnstableBytes = value;
            return this;
        }

        /** Default: 256. */
        public Builder maxInflightMessages(int value) {
            maxInflightMessages = value;
            return this;
        }

        /** Default: 64 MiB. */
        public Builder maxInflightBytes(long value) {
            maxInflightBytes = value;
            return this;
        }

        /** Default: true. */
        public Builder checkQuorum(boolean value) {
            checkQuorum = value;
            return this;
        }

        /** Default: true. */
        public Builder preVote(boolean value) {
            preVote = value;
            return this;
        }

        /** Default: {@link ReadOnlyMode#SAFE}. */
        public Builder readOnly(ReadOnlyMode value) {
            readOnly = value;
            return this;
        }

        /** Default: 0. */
        public Builder leasePromiseNanos(long value) {
            leasePromiseNanos = value;
            return this;
        }

        /** Default: 20. */
        public Builder leaseDriftPercent(int value) {
            leaseDriftPercent = value;
            return this;
        }

        /** Default: true. */
        public Builder forwardProposals(boolean value) {
            forwardProposals = value;
            return this;
        }

        /** Default: true. */
        public Builder validateConfChanges(boolean value) {
            validateConfChanges = value;
            return this;
        }

        /** Default: true. */
        public Builder stepDownOnRemoval(boolean value) {
            stepDownOnRemoval = value;
            return this;
        }

        /** Default: true. */
        public Builder stepDownOnStalledStorage(boolean value) {
            stepDownOnStalledStorage = value;
            return this;
        }

        /** Default: 10,000. */
        public Builder pendingReadsMax(int value) {
            pendingReadsMax = value;
            return this;
        }

        /**
         * Returns the configuration.
         *
         * @throws InvalidConfigException if a value is out of bounds; the message has the value
         *     and the bound
         */
        public RaftConfig build() {
            return new RaftConfig(id, storage, random, tracer, electionTimeoutTicks, heartbeatTicks,
                    campaignDelayTicks, appliedIndex, asyncStorageWrites, maxMessageBytes,
                    maxCommittedBytes, maxUncommittedBytes, maxUnstableBytes,
                    maxInflightMessages, maxInflightBytes, checkQuorum, preVote, readOnly,
                    leasePromiseNanos, leaseDriftPercent, forwardProposals,
                    validateConfChanges, stepDownOnRemoval, stepDownOnStalledStorage,
                    pendingReadsMax);
        }
    }
}

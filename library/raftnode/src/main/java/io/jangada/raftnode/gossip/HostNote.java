// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.host.Fields;
import io.jangada.raftnode.host.Groups;
import io.jangada.raftnode.membership.Electorate;
import io.jangada.raftnode.membership.MemberAddresses;
import io.jangada.raftnode.recovery.Answer;
import io.jangada.raftnode.recovery.Report;
import io.jangada.raftnode.recovery.Run;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A note that hosts exchange beside their groups' messages: see {@link Introductions}. A later version may add fields at the end;
 * this one ignores them. Immutable.
 */
public sealed interface HostNote {
    /** Stands for the sender where addresses are encoded with an id. */
    long SENDER = 1;

    /**
     * Who the sender is. A host sends this when a connection is made, and once a second.
     *
     * @param report what recovery needs to know
     * @param addresses where the sender listens, for peers that do not know it; none if it does not know
     * @param version of the sender's program: see {@code RaftHostBuilder.version}
     * @param full the groups for which the sender's disk is full; an earlier version does not say this
     * @param conduct what must be the same on all members; an earlier version does not say this
     * @param keepsUp whether none of the sender's state machines lags; false if an earlier version does not say it. They share one thread,
     *     so one answer serves for all groups
     * @param isLazy whether the sender is lazy in all its groups; false if an earlier version does not say it
     */
    record Introduction(Report report, List<HostPort> addresses, int version, Groups full,
            Conduct conduct, boolean keepsUp, boolean isLazy) implements HostNote {
        public Introduction {
            addresses = List.copyOf(addresses);
        }

        @Override
        public Bytes encode() {
            Bytes where = MemberAddresses.encode(List.of(new Member(SENDER, addresses)));
            ByteBuffer target = ByteBuffer.allocate(Network.NOTE_BYTES_MAX + where.size());
            report.run().put(target.put((byte) 1));
            report.follows().put(target);
            put(target, report.asks());
            Fields.put(target, report.durable(), id -> Fields.put(target, id));
            Fields.put(target, report.losses(),
                    loss -> Fields.put(target.putLong(loss.token()), loss.wasVoter()));
            where.copyTo(target.putInt(where.size()));
            report.known().put(target);
            put(target.putInt(version), full);
            conduct.put(target);
            Fields.put(target, keepsUp);
            Fields.put(target, isLazy);
            return Bytes.copyOf(target.flip());
        }

        private static Introduction read(ByteBuffer source) {
            Run run = Run.read(source);
            Run follows = Run.read(source);
            Groups asks = groups(source);
            var durable = Fields.map(source, Groups.COUNT_MAX, () -> Fields.id(source));
            var losses = Fields.map(source, Groups.COUNT_MAX,
                    () -> new Report.Loss(source.getLong(), Fields.flag(source)));
            List<HostPort> addresses = readAddresses(source);
            return new Introduction(
                    new Report(run, follows, Run.read(source), asks, durable, losses),
                    addresses, source.getInt(),
                    source.hasRemaining() ? groups(source) : Groups.NONE,
                    source.hasRemaining() ? Conduct.read(source) : Conduct.UNKNOWN,
                    source.hasRemaining() && Fields.flag(source),
                    source.hasRemaining() && Fields.flag(source));
        }
    }

    /** What the sender knows of a peer that has introduced itself. */
    record Reply(Answer answer) implements HostNote {
        @Override
        public Bytes encode() {
            ByteBuffer target = ByteBuffer.allocate(Network.NOTE_BYTES_MAX);
            answer.known().put(target.put((byte) 2));
            Fields.put(target, answer.isAlive());
            Fields.put(target, answer.promises(), id -> Fields.put(target, id));
            Fields.put(target, new TreeSet<>(answer.voterIn()),
                    group -> Fields.put(target.putLong(group), true));
            putAll(target, answer.strangerIn());
            Fields.put(target, answer.electorates(),
                    one -> putAll(target.putLong(one.index()), one.voters()));
            return Bytes.copyOf(target.flip());
        }

        private static Reply read(ByteBuffer source) {
            return new Reply(new Answer(Run.read(source), Fields.flag(source),
                    Fields.map(source, Groups.COUNT_MAX, () -> Fields.id(source)),
                    Fields.map(source, Groups.COUNT_MAX, () -> Fields.flag(source)).keySet(),
                    numbers(source), Fields.map(source, Groups.COUNT_MAX,
                            () -> new Electorate(source.getLong(), numbers(source)))));
        }
    }

    /** Its encoding. */
    Bytes encode();

    /** The note that {@code bytes} is; empty if this program does not know it. */
    static Optional<HostNote> decode(Bytes bytes) {
        ByteBuffer source = bytes.asByteBuffer();
        try {
            return switch (source.get()) {
                case 1 -> Optional.of(Introduction.read(source));
                case 2 -> Optional.of(Reply.read(source));
                default -> Optional.empty();
            };
        } catch (BufferUnderflowException malformed) {
            return Optional.empty();
        }
    }

    private static void put(ByteBuffer target, Groups some) {
        Fields.put(target, some.andOthers());
        putAll(target, some.named());
    }

    private static Groups groups(ByteBuffer source) {
        boolean andOthers = Fields.flag(source);
        return new Groups(numbers(source), andOthers);
    }

    private static void putAll(ByteBuffer target, Set<Long> numbers) {
        Fields.put(target, new TreeSet<>(numbers), target::putLong);
    }

    private static Set<Long> numbers(ByteBuffer source) {
        return new TreeSet<>(Fields.list(source, Groups.COUNT_MAX, source::getLong));
    }

    private static List<HostPort> readAddresses(ByteBuffer source) {
        int size = source.getInt();
        if (size < 0 || size > source.remaining()) {
            throw new BufferUnderflowException();
        }
        List<Member> sender = MemberAddresses
                .decode(Bytes.copyOf(source.slice(source.position(), size)));
        source.position(source.position() + size);
        if (sender.size() != 1) {
            throw new BufferUnderflowException();
        }
        return sender.getFirst().addresses();
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.network.Network;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.SupersededException;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A machine of a {@link LongRun}. Its program keeps the first configuration of each group, however the members change. */
final class AgingHost {
    static final int LOG_BYTES_MAX = 32 << 10;
    private static final String JOINS = "a member that joins waits for its group";
    private static final WalConfig WAL = new WalConfig(LOG_BYTES_MAX / 2,
            2 * Testbed.COMMAND_BYTES_MAX, LOG_BYTES_MAX / 4);

    private record Started(RaftNode<String> node, Journal journal) {}

    private record Running(MemberLoops loops, RaftHost host, Map<Long, Started> groups) {}

    final long id;
    final FlakyDisk disk = new FlakyDisk();
    private final Testbed bed;
    private final Map<AgingGroup, GroupConfig> configs = new LinkedHashMap<>();
    /** By number, the groups that this host creates whenever it applies their split. */
    private final Map<Long, GroupConfig> children = new TreeMap<>();
    private @Nullable Running process;

    AgingHost(long id, Testbed bed) {
        this.id = id;
        this.bed = bed;
    }

    boolean isUp() {
        return process != null;
    }

    RaftHost host() {
        return requireNonNull(process).host();
    }

    List<AgingGroup> groups() {
        return List.copyOf(configs.keySet());
    }

    /** The voters of {@code group} that this host's configuration does not name. */
    Set<Long> strangers(AgingGroup group) {
        Set<Long> strangers = new TreeSet<>(group.voters);
        requireNonNull(configs.get(group)).members()
                .forEach(member -> strangers.remove(member.id()));
        return strangers;
    }

    boolean hasStarted(AgingGroup group) {
        return started(group).isPresent();
    }

    /** The member of {@code group}, which may have stopped. */
    RaftNode<String> lastNode(AgingGroup group) {
        return started(group).orElseThrow().node();
    }

    /** The member of {@code group}, if it runs here. */
    Optional<RaftNode<String>> node(AgingGroup group) {
        return started(group).map(Started::node).filter(node -> !node.status().stopped());
    }

    String journal(AgingGroup group) {
        return started(group).orElseThrow().journal().text();
    }

    private Optional<Started> started(AgingGroup group) {
        return Optional.ofNullable(process).map(running -> running.groups().get(group.number));
    }

    /** Starts the program, unless it runs. With a faulty disk, it may stay down. */
    void open() throws IOException {
        if (isUp()) {
            return;
        }
        bed.tell("host " + id + " starts");
        MemberLoops loops = new MemberLoops(bed.time, Long.toString(id), 1);
        Network network = bed.network(id);
        try {
            process = new Running(loops,
                    bed.builder(id, network).disk(disk.memory()).loops(loops).wal(WAL)
                            .logDiskBytesMax(LOG_BYTES_MAX).open(),
                    new TreeMap<>());
        } catch (IOException refused) {
            loops.end();
            network.close();
            blameDisk(refused);
            return;
        }
        for (AgingGroup group : groups()) {
            start(group);
        }
    }

    void crash() {
        if (process != null) {
            bed.tell("host " + id + " crashes");
            process.loops().end();
            process.host().network().close();
            disk.replace(disk.memory().afterCrash());
            process = null;
        }
    }

    void restart() throws IOException {
        crash();
        open();
    }

    /** Leaves the host down, with {@code next} as its disk. */
    void replaceDisk(MemoryDisk next) {
        crash();
        bed.tell("host " + id + " gets another disk");
        disk.replace(next);
        // A member that begins a group alone has nobody to ask, and cannot notice its loss (recovery.md).
        children.values().removeIf(config -> config.members().size() == 1);
        configs.replaceAll((group, config) -> foundsAlone(config)
                ? group.config(GroupStart.JOIN, group.voters)
                : config);
    }

    private static boolean foundsAlone(GroupConfig config) {
        return config.start() == GroupStart.NEW && config.members().size() == 1;
    }

    /** Begins a group that has never run. */
    void found(AgingGroup group) throws IOException {
        host().declareNew(group.number);
        configs.put(group, group.config(GroupStart.NEW, group.founders));
        start(group);
    }

    /** Prepares for the command that splits {@code child} off. */
    void expect(AgingGroup child) {
        children.put(child.number, child.config(GroupStart.NEW, child.founders));
    }

    void join(AgingGroup group) throws IOException {
        Set<Long> members = new TreeSet<>(group.voters);
        members.add(id);
        configs.put(group, group.config(GroupStart.JOIN, members));
        start(group);
    }

    /** Joins with a list of only this member. The program may crash at once, and go on with the host's list, or with NEW. */
    void joinAlone(AgingGroup group) throws IOException {
        configs.put(group, group.config(GroupStart.JOIN, List.of(id)));
        start(group);
        if (bed.chance.once(2)) {
            bed.tell("host " + id + " restarts while it joins " + group);
            configs.remove(group);
            restart();
            GroupConfig listed = host().groups().stream().filter(one -> one.group() == group.number)
                    .findFirst()
                    .orElseThrow(
                            () -> new BrokenPromise(JOINS,
                                    "host " + id + " does not list " + group))
                    .config().build();
            configs.put(group, bed.chance.once(2)
                    ? group.config(GroupStart.NEW, List.of(id))
                    : group.config(listed.start(),
                            listed.members().stream().map(Member::id).toList()));
            start(group);
        }
        bed.time.runFor(Duration.ofMillis(500));
        RaftStatus status = lastNode(group).status();
        if (status.confState().voters().equals(List.of(id))
                || (status.votes() && status.last().index() == 0)) {
            throw new BrokenPromise(JOINS, "in " + group + ", " + describe(group));
        }
    }

    void stop(AgingGroup group) {
        bed.result(host().stop(group.number));
    }

    /** Deletes the data of {@code group}. The program still starts it. */
    void destroy(AgingGroup group) throws IOException {
        bed.tell("host " + id + " destroys " + group);
        stop(group);
        host().destroy(group.number);
    }

    void leave(AgingGroup group) throws IOException {
        destroy(group);
        configs.remove(group);
    }

    void start(AgingGroup group) throws IOException {
        GroupConfig config = requireNonNull(configs.get(group));
        Journal journal = new Journal(this::createChild);
        RaftNode<String> node;
        try {
            node = host().start(config,
                    new MemoryStateMachine<>(journal));
        } catch (IOException refused) {
            // An old member that began alone, and has destroyed the group, must not begin it again.
            if (!group.outdated().contains(id) || !foundsAlone(config)) {
                blameDisk(refused);
            }
            return;
        }
        requireNonNull(process).groups().put(group.number, new Started(node, journal));
        node.addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.ifPresent(cause -> failed(group, cause));
            }
        });
    }

    private void failed(AgingGroup group, Throwable cause) {
        String what = group + " has failed on host " + id + ": " + cause;
        bed.tell(what);
        if (!disk.isFaulty() && !(cause instanceof SupersededException && group.mayFence(id))) {
            bed.broke(new IllegalStateException(what, cause));
        }
    }

    private void blameDisk(IOException refused) {
        String what = "host " + id + " refuses a start: " + refused;
        bed.tell(what);
        if (!disk.isFaulty()) {
            throw new BrokenPromise("a host keeps the last copy", what);
        }
    }

    private void createChild(long number, String state) {
        GroupConfig config = children.get(number);
        try {
            if (config != null
                    && host().create(config, 0, out -> out.write(state.getBytes(UTF_8)))) {
                bed.tell("host " + id + " splits off group " + number);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String describe(AgingGroup group) {
        return "host " + id + ": " + started(group).map(Started::node)
                .map(node -> node.status() + " " + node.details().problems()).orElse("not started");
    }
}

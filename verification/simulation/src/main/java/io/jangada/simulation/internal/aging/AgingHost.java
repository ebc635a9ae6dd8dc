// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.SupersededException;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The program on one machine of a {@link LongRun}. It keeps the first configuration of each group, however the members change. */
final class AgingHost {
    static final int LOG_BYTES_MAX = 32 << 10;
    private static final String JOINS = "a member that joins waits for its group";
    private static final String SPLIT = "split ";

    final long id;
    final Machine machine;
    private final SimCluster cluster;
    private final Testbed bed;
    private final Map<AgingGroup, GroupConfig> configs = new LinkedHashMap<>();
    /** By their command, the groups that this host creates whenever it applies their split. */
    private final Map<Bytes, AgingGroup> children = new LinkedHashMap<>();

    AgingHost(long id, SimCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        bed = cluster.bed;
        machine = cluster.machine(id);
        machine.afterEachCommand(this::maybeCreateChild);
    }

    /** The command that splits {@code child} off. */
    static Bytes split(AgingGroup child) {
        return Bytes.utf8(SPLIT + child.number);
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

    /** The member of {@code group}, which may have failed. */
    SimMember started(AgingGroup group) {
        return machine.started(group).orElseThrow();
    }

    /** Starts the program, unless it runs. With a faulty disk, it may stay down. */
    void open() throws IOException {
        if (machine.isUp()) {
            return;
        }
        try {
            machine.open(builder -> builder.wal(SimCluster.wal(LOG_BYTES_MAX / 2))
                    .logDiskBytesMax(LOG_BYTES_MAX));
        } catch (IOException refused) {
            blameDisk(refused);
            return;
        }
        groups().forEach(this::start);
    }

    void restart() throws IOException {
        machine.crash();
        open();
    }

    /** Leaves the host down, with {@code next} as its disk. */
    void replaceDisk(MemoryDisk next) {
        machine.replaceDisk(next);
        // A member that begins a group alone has nobody to ask, and cannot notice its loss (recovery.md).
        children.values().removeIf(child -> child.founders.size() == 1);
        configs.replaceAll((group, config) -> Machine.foundsAlone(config)
                ? group.config(GroupStart.JOIN, group.voters)
                : config);
    }

    /** Begins a group that has never run. */
    void found(AgingGroup group) throws IOException {
        machine.host().declareNew(group.number);
        configs.put(group, group.config(GroupStart.NEW, group.founders));
        start(group);
    }

    /** Prepares for the command that splits {@code child} off. */
    void expect(AgingGroup child) {
        children.put(split(child), child);
    }

    void join(AgingGroup group) {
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
            GroupConfig listed = machine.host().groups().stream()
                    .filter(one -> one.group() == group.number)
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
        RaftStatus status = started(group).status();
        if (status.confState().voters().equals(List.of(id))
                || (status.votes() && status.last().index() == 0)) {
            throw new BrokenPromise(JOINS, cluster.describe(group));
        }
    }

    void leave(AgingGroup group) throws IOException {
        machine.destroy(group);
        configs.remove(group);
    }

    void start(AgingGroup group) {
        GroupConfig config = requireNonNull(configs.get(group));
        try {
            bed.check(machine.start(group, config).failure(), cause -> failed(group, cause));
        } catch (IOException refused) {
            // An old member that began alone, and has destroyed the group, must not begin it again.
            if (!group.outdated().contains(id) || !Machine.foundsAlone(config)) {
                blameDisk(refused);
            }
        }
    }

    private void failed(AgingGroup group, Throwable cause) {
        String what = group + " has failed on host " + id + ": " + cause;
        bed.tell(what);
        if (!machine.isFaulty() && !(cause instanceof SupersededException && group.mayFence(id))) {
            throw new IllegalStateException(what, cause);
        }
    }

    private void blameDisk(IOException refused) {
        String what = "host " + id + " refuses a start: " + refused;
        bed.tell(what);
        if (!machine.isFaulty()) {
            throw new BrokenPromise("a host keeps the last copy", what);
        }
    }

    private void maybeCreateChild(Bytes command, Journal.Sum state) {
        AgingGroup child = children.get(command);
        try {
            if (child != null && machine.host()
                    .create(child.config(GroupStart.NEW, child.founders), 0, state::writeTo)) {
                bed.tell("host " + id + " splits off " + child);
                child.history().beginsWith(state);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Creates groups for {@code RaftHost.create} and {@code RaftHost.declareNew}. The caller holds the group's lock, and the group does not run.
 * The methods block.
 */
public record GroupCreation(GroupData data, Peers peers, LogBursts bursts) {

    private static final Logger LOGGER = System.getLogger(GroupCreation.class.getName());

    /**
     * Lets the log begin after {@code first}. Returns false if this host has already seen that generation.
     *
     * @param parent the group that has split, if its state machine makes this call
     */
    public boolean create(GroupConfig config, EntryId first, @Nullable StateWriter state,
            OptionalLong parent) throws IOException {
        long group = config.group();
        int generation = Generations.of(first.term());
        StoredGroup stored = data.stored(group);
        if (hasReached(stored, generation)) {
            return false;
        }
        if (stored.lastIndex() == 0 && data.remains().haveDataOf(stored, generation)) {
            return false;
        }
        // A member that joins does not know its generation, so this may be the one. After a recovery, only this call begins another.
        if (config.start() == GroupStart.NEW && GroupData.isJoining(stored)
                && !data.generations().of(group).reaches(stored.hardState().term())) {
            return false;
        }
        makeRoom(stored);
        Runnable checkForLoss = () -> parent.ifPresentOrElse(
                id -> data.lossScope().split(id, group), () -> data.lossScope().begin(group));
        checkForLoss.run();
        saveAddresses(config);
        // The members of a split derive their states from one log, perhaps as different bytes.
        data.begin(config, first,
                state != null && parent.isEmpty() && config.members().size() > 1
                        ? data.snapshots().firstState(group).recording(state, first.term())
                        : state);
        checkForLoss.run(); // A large state takes long, and the host may have found a loss meanwhile.
        if (config.start() == GroupStart.NEW) {
            peers.expect(group);
        }
        return true;
    }

    /** Removes the remains of an earlier generation that has no log here. */
    private void makeRoom(StoredGroup stored) throws IOException {
        if (stored.lastIndex() > 0) {
            throw new IllegalArgumentException(
                    "cannot reuse the group number, because this host still has the data of an old group with that"
                            + " number (generation "
                            + Generations.of(stored.hardState().term())
                            + " of group " + stored.group()
                            + "; the generation increases when a group is re-created or recovered): use a"
                            + " different group number, or export the old group and destroy it first");
        }
        if (!stored.hardState().isEmpty()) {
            data.remains().setAside(stored.group());
            data.destroy(stored.group());
        }
    }

    /** The addresses come before the log, so that every listed group has them. */
    public void saveAddresses(GroupConfig config) {
        if (peers.configure(config.group(), config.members())) {
            peers.book().save();
        }
    }

    public void maybeWarnOfUnusedState(StoredGroup stored, EntryId first) {
        if (Generations.range(stored.hardState().term()) < Generations.range(first.term())) {
            LOGGER.log(
                    bursts.of(Level.WARNING, "the initial state is ignored", stored.group()),
                    "the initial state passed to RaftHost.create is ignored, because the group has already started"
                            + " on this host without an initial state: use a different group number, or a different directory"
                            + " for the host group=" + stored.group());
        }
    }

    public boolean declareNew(long group) throws IOException {
        StoredGroup stored = data.stored(group);
        if (Tombstone.of(stored) != Tombstone.DESTROYED
                && (data.lossScope().hasRun(stored) || data.remains().showRunOf(stored, 0))) {
            return false;
        }
        data.lossScope().volumes().tie();
        data.lossScope().declareNew(group);
        return true;
    }

    public static boolean hasReached(StoredGroup stored, int generation) {
        return !GroupData.isBlank(stored)
                && Generations.of(stored.hardState().term()) >= generation;
    }
}

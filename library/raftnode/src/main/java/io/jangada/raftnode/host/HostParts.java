// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.Network;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.FileWork;
import io.jangada.raftnode.membership.HostPeers;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.Disk;
import java.util.random.RandomGenerator;

/**
 * The objects that all groups of a host share. Immutable.
 *
 * @param clusterId the cluster's ID
 * @param memberId this member's ID
 * @param nodeLoop the loop that owns the cores
 * @param applyPool the threads that call the state machines
 * @param disk has all files
 * @param writer writes the log
 * @param turns lets groups apply, send and read old entries in turns; for the node loop
 * @param snapshots the snapshot files
 * @param snapshotSlots limits the snapshots that groups make at once; for the node loop
 * @param network the network to the peers
 * @param peers the members of each group
 * @param loops creates loops, and has the clock and the background threads
 * @param fileWork writes and deletes small files in the background
 * @param instruments measures
 * @param random the host's random numbers; for the thread that starts groups
 * @param losses the groups in which this member has lost data
 * @param slabs memory for the logs; for the node loop
 * @param logMemory limits the logs in memory
 */
public record HostParts(long clusterId, long memberId, EventLoop nodeLoop, ApplyPool applyPool,
        Disk disk, WalWriter writer, Turns turns,
        SnapshotStore snapshots, SnapshotSlots snapshotSlots, Network network,
        HostPeers peers, EventLoops loops,
        FileWork fileWork, Instruments instruments, RandomGenerator random, Losses losses,
        SlabPool slabs,
        LogMemory logMemory) {}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.jangada.benchmarks.load.Beginnings;
import io.jangada.benchmarks.load.Completion;
import io.jangada.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;

/**
 * A group of Aeron Cluster, without snapshots. Aeron takes proposals only from a client. So one
 * client shares memory with the leader, and a proposal crosses no more sockets than in the other
 * systems. Thread-safe: immutable.
 */
final class AeronGroup implements ReplicatedGroup {
    private final List<AeronMember> members;
    private final AeronClient client;
    private final AgentRunner clientRunner;

    private AeronGroup(List<AeronMember> members, AeronClient client, AgentRunner clientRunner) {
        this.members = List.copyOf(members);
        this.client = client;
        this.clientRunner = clientRunner;
    }

    /** @param idling creates the idle strategy of each thread */
    static AeronGroup open(Path directory, byte[] payload, Supplier<IdleStrategy> idling)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.reserve(3 * AeronMember.PORT_COUNT);
        AtomicBoolean resting = new AtomicBoolean();
        List<AeronMember> started = new ArrayList<>();
        try {
            for (int id = 0; id < 3; id++) {
                started.add(AeronMember.start(id, ports, directory.resolve("member" + id),
                        () -> new AeronParking(idling.get(), resting)));
            }
            List<AeronMember> members = Beginnings.leaderFirst(started, AeronMember::isLeader);
            AeronClient client = new AeronClient(members.getFirst().connect(), payload, resting);
            AgentRunner runner = new AgentRunner(new AeronParking(idling.get(), resting),
                    Throwable::printStackTrace, null, client);
            AgentRunner.startOnThread(runner);
            return new AeronGroup(members, client, runner);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            CloseHelper.closeAll(started);
            throw failed;
        }
    }

    @Override
    public void propose(Completion completion) {
        client.propose(completion);
    }

    @Override
    public long[] applied() {
        return members.stream().mapToLong(AeronMember::applied).toArray();
    }

    @Override
    public void close() {
        clientRunner.close();
        CloseHelper.closeAll(members.reversed());
    }
}

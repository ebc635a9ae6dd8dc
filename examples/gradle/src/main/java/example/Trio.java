// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import io.jangada.network.HostPort;
import io.jangada.network.tls.SelfSigned;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** Three members in one process, with TLS between them. */
final class Trio implements AutoCloseable {
    private final List<RaftHost> hosts = new ArrayList<>();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();

    Trio(Path directory) throws IOException {
        for (long id = 1; id <= 3; id++) {
            Path own = directory.resolve("member" + id);
            hosts.add(RaftHost.builder(7, id, own).listen(List.of(new HostPort("127.0.0.1", 0)))
                    .peerTls(SelfSigned.in(own.resolve("tls"), List.of(), InstantSource.system()))
                    .open());
        }
        List<Member> members = hosts.stream()
                .map(host -> new Member(host.memberId(), host.boundAddresses())).toList();
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, members)
                .electionTimeoutTicks(100).proposalTimeout(Duration.ofMinutes(1)).build();
        for (RaftHost host : hosts) {
            nodes.add(host.start(group, new MemoryStateMachine<>(new Counter())));
        }
    }

    /** Adds {@code number} through the member at {@code position}, and returns the sum. */
    long add(int position, long number) {
        ProposalResult<Long> result = nodes.get(position).propose(Bytes.utf8("" + number)).join();
        if (result instanceof ProposalResult.Applied<Long> applied) {
            return applied.result();
        }
        throw new IllegalStateException("not known to be added: " + result);
    }

    @Override
    public void close() {
        hosts.forEach(RaftHost::close);
    }
}

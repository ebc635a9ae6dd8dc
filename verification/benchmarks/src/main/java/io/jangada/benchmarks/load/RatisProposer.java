// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Proposes directly to a Ratis server in this JVM, without a client connection. Thread-safe: an atomic counter numbers the calls. */
public final class RatisProposer implements Proposer {
    private final RaftServer leader;
    private final RaftGroupId groupId;
    private final Message payload;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    public RatisProposer(RaftServer leader, RaftGroupId groupId, byte[] payload) {
        this.leader = leader;
        this.groupId = groupId;
        this.payload = Message.valueOf(UnsafeByteOperations.unsafeWrap(payload));
    }

    @Override
    public void propose(Completion completion) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(leader.getId())
                .setGroupId(groupId)
                .setCallId(calls.incrementAndGet())
                .setMessage(payload)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            CompletableFuture<?> _ = leader.submitClientRequestAsync(request)
                    .whenComplete((reply, failure) -> completion
                            .completed(failure == null && reply.isSuccess()));
        } catch (IOException _) {
            completion.completed(false);
        }
    }
}

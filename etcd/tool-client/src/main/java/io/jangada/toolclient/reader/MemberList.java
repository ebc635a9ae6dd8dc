// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import java.util.List;

/** The members that an endpoint shows. Immutable. */
public record MemberList(List<Member> members) {

    /** Asks {@code side}. */
    public static MemberList of(Side side) {
        return new MemberList(ClusterGrpc.newBlockingStub(side.channel())
                .memberList(MemberListRequest.getDefaultInstance()).getMembersList());
    }

    /** Whether the endpoint is etcd's grpc-proxy, which by default lists itself without an ID (etcd: clusterProxy.MemberList). */
    public boolean isOfProxy() {
        return members.stream().anyMatch(member -> member.getID() == 0);
    }
}

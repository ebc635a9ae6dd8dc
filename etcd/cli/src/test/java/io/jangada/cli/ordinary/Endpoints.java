// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import io.jangada.cli.ordinary.DistantCluster.Member;
import java.net.URI;
import java.util.List;

/** Gives a gRPC channel a fixed list of addresses. Immutable. */
final class Endpoints extends NameResolver.Factory {
    private final List<EquivalentAddressGroup> addresses;

    Endpoints(List<Member> members) {
        addresses = members.stream().map(member -> new EquivalentAddressGroup(member.address()))
                .toList();
    }

    @Override
    public String getDefaultScheme() {
        return "members";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        return new NameResolver() {
            @Override
            public String getServiceAuthority() {
                return "127.0.0.1";
            }

            @Override
            public void start(Listener2 listener) {
                listener.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses)).build());
            }

            @Override
            public void shutdown() {}
        };
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.util.Optional;

/** A log-in at one member. All its calls fail once its {@linkplain OneConnection connection} is lost. */
record Login(String endpoint, OneConnection connection, Channel channel, StatusResponse status,
        long nanos) {
    /**
     * Empty if the member does not answer.
     *
     * @param side "source", "target" or "cluster"
     */
    static Optional<Login> at(String side, EtcdClient client, String endpoint,
            OneConnection connection, long nanos) {
        String place = side + " (" + endpoint + ")";
        try {
            return client.logIn(endpoint).map(plain -> {
                Channel channel = ClientInterceptors.intercept(plain,
                        new SideInterceptor(place, client.requestTimeoutMillis(), connection));
                return new Login(endpoint, connection, channel,
                        MaintenanceGrpc.newBlockingStub(channel)
                                .status(StatusRequest.getDefaultInstance()),
                        nanos);
            });
        } catch (StatusRuntimeException failed) {
            Metadata trailers = new Metadata();
            trailers.put(SideInterceptor.SIDE, place);
            throw failed.getStatus().asRuntimeException(trailers);
        } catch (CommandFailure refused) {
            throw CommandFailure.badConnection("at the " + place + ": " + refused.text()
                    + (!side.equals("target")
                            ? ""
                            : ". If the target's password differs from the source's, use --dest-user. Omit that"
                                    + " flag once \"migrate follow\" has copied the users"));
        }
    }

    /** Whether the member still answers on this connection, and names {@code leader}. */
    boolean stillFollows(long leader) {
        try {
            return MaintenanceGrpc.newBlockingStub(channel)
                    .status(StatusRequest.getDefaultInstance()).getLeader() == leader;
        } catch (StatusRuntimeException failed) {
            return !Calls.isSilence(failed);
        }
    }

    boolean leads() {
        return status.getLeader() == status.getHeader().getMemberId();
    }

    long clusterId() {
        return status.getHeader().getClusterId();
    }
}

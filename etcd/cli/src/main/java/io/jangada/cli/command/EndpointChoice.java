// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.MaintenanceGrpc.MaintenanceBlockingStub;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.cli.client.PlainArguments;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The flag {@code --cluster}: decides which endpoints a command asks. */
final class EndpointChoice {
    @Option(names = "--cluster", description = "Use all members instead of --endpoints.")
    private boolean cluster;

    /** A question to one endpoint. */
    interface Question {
        /** Asks {@code member}, which listens at {@code endpoint}. */
        void ask(MaintenanceBlockingStub member, String endpoint);
    }

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        cluster = plain.isOn("--cluster");
    }

    /**
     * Asks all chosen endpoints, one after the other. Prints each failure, and returns the last one.
     *
     * @param failure the text to print, with {@code %s} for the endpoint
     */
    Optional<StatusRuntimeException> each(EtcdClient etcd, String failure, Question question) {
        Optional<StatusRuntimeException> last = Optional.empty();
        try (EtcdClient chosen = chosen(etcd)) {
            for (String endpoint : chosen.endpoints()) {
                try {
                    question.ask(chosen.maintenance(endpoint), endpoint);
                } catch (StatusRuntimeException refused) {
                    StandardError.say(failure.formatted(endpoint) + " ("
                            + Refusals.text(refused.getStatus()) + ")");
                    last = Optional.of(refused);
                }
            }
        }
        return last;
    }

    /** A new client for the chosen endpoints. With {@code --cluster}, the first member that answers names the endpoints of all members. */
    EtcdClient chosen(EtcdClient etcd) {
        etcd.requireEndpoints();
        if (!cluster) {
            return etcd.of(etcd.endpoints());
        }
        List<String> urls = etcd.cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList().stream()
                .flatMap(member -> member.getClientURLsList().stream()).distinct().toList();
        return etcd.of(urls);
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.internal.Users;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Side;
import java.util.Objects;
import java.util.Optional;

/** Finds clients of the source that could not work at the target. It changes nothing. */
record StrandedClients(Move move) {
    /** A warning if a member of the source serves etcd's API version 2. */
    Optional<String> ofVersion2() {
        Side source = move.source();
        // Unlike the keys, the list of members needs no user, and is short.
        return source.answeringEndpoints().stream()
                .filter(one -> !source.isJangada()
                        && source.client().get(one, "/v2/members").isPresent())
                .findFirst()
                .map(one -> "the source serves the v2 API (--enable-v2). The v2 keys are not migrated, and the"
                        + " switch does not block v2 writes: see " + one
                        + "/v2/keys, and move those clients to the v3 API first");
    }

    /** A warning if a certificate names a user at the source, but not at each member of the target. */
    Optional<String> withCertificates() {
        return move.sourceUsers().stamp().getEnabled() && sourceTakesCertificates()
                ? targetWithoutCertificates()
                : Optional.empty();
    }

    /** Refuses a switch that would lock a user out, and warns if it only might. The target must have the users of the source. */
    void requireLogIns() {
        Users all = (move.target().isJangada() ? move.targetUsers() : move.sourceUsers()).all(); // etcd would need a snapshot.
        Optional<String> user = all.getUsersList().stream()
                .filter(one -> one.getOptions().getNoPassword()).findFirst()
                .map(one -> "the user " + GoText.quoted(one.getName()) + " has no password, and ");
        Optional<String> lack = all.getEnabled() ? targetWithoutCertificates() : Optional.empty();
        if (lack.isEmpty()) {
            return;
        }
        boolean worksAtSource = sourceTakesCertificates();
        if (worksAtSource && user.isPresent()) {
            throw CommandFailure.error("not switched: " + user.get() + lack.get());
        }
        if (worksAtSource || user.isPresent()) {
            move.progress().say("warning: " + user.orElse("") + lack.get());
        }
    }

    private boolean sourceTakesCertificates() {
        return move.source().answeringEndpoints().stream()
                .map(one -> readWithoutToken(move.source(), one))
                .anyMatch(status -> status.isOk()
                        || status.getCode() == Status.Code.PERMISSION_DENIED);
    }

    /* A read shows nothing until the target has users. Before that, only Jangada tells its flag. */
    private Optional<String> targetWithoutCertificates() {
        Side target = move.target();
        return target.answeringEndpoints().stream()
                .filter(one -> Objects.equals(readWithoutToken(target, one).getDescription(),
                        EtcdError.USER_EMPTY.status().getDescription()))
                .findFirst().map(one -> "the target at " + one)
                .or(() -> Optional.of("the target")
                        .filter(_ -> target.isJangada()
                                && target.standby().getIgnoresCertificateUsers()))
                .map(place -> place
                        + " does not authenticate users by client certificate: start each of its members with --client-cert-auth,"
                        + " and connect with a --dest-cert that has a common name");
    }

    private static Status readWithoutToken(Side side, String endpoint) {
        try {
            side.client().kvWithoutToken(endpoint).range(RangeRequest.newBuilder().setKey(Side.ZERO)
                    .setCountOnly(true).setSerializable(true).build());
            return Status.OK;
        } catch (StatusRuntimeException refused) {
            return refused.getStatus();
        }
    }
}

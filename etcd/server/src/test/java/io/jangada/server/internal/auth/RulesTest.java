// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.lock.LockGrpc;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every method and every kind of entry has an access rule. */
final class RulesTest {
    static final List<ServiceDescriptor> SERVICES = List.of(KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(), MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor(), HealthGrpc.getServiceDescriptor());

    static Stream<String> methods() {
        return SERVICES.stream().flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName);
    }

    static Stream<FieldDescriptor> requests() {
        return InternalRaftRequest.getDescriptor().getFields().stream()
                .filter(field -> !List.of("header", "ID", "grant_index_max")
                        .contains(field.getName()));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void everyMethodHasAnAccessRule(String method) {
        assertThat(MethodTable.of(method).permission()).isNotEqualTo(ApiMethod.Permission.NOBODY);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void everyKindOfEntryHasAnAccessRule(FieldDescriptor request) {
        assertThat(EntryRules.hasRule(request.getNumber())).isTrue();
    }
}

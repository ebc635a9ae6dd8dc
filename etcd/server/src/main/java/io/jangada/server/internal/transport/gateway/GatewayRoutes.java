// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.lock.LockGrpc;
import io.jangada.server.internal.methods.MethodTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The paths of the JSON API and their methods, as in etcd. */
public final class GatewayRoutes {
    private GatewayRoutes() {}

    /** All routes, by path. */
    public static Map<String, GatewayRoute> all() {
        Map<String, GatewayRoute> routes = new TreeMap<>();
        methods().forEach((name, method) -> MethodTable.of(name).jsonPaths()
                .forEach(path -> routes.put("/v3/" + path, new GatewayRoute(method))));
        return Map.copyOf(routes);
    }

    /** The methods of etcd's services, by their full names. */
    static Map<String, MethodDescriptor<Message, Message>> methods() {
        Map<String, MethodDescriptor<Message, Message>> methods = new HashMap<>();
        for (ServiceDescriptor service : List.of(KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(), MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor(),
                ElectionGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                methods.put(method.getFullMethodName(), ofMessages(method));
            }
        }
        return Map.copyOf(methods);
    }

    @SuppressWarnings("unchecked") // All requests and answers of generated services are messages.
    public static MethodDescriptor<Message, Message> ofMessages(MethodDescriptor<?, ?> method) {
        return (MethodDescriptor<Message, Message>) method;
    }
}

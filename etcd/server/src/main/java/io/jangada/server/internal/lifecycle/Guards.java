// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Chooses the guards of each method, once. While the member is in its usual state, a unary call skips the guards that would do nothing.
 * A stream passes all, since they may have to end it later. Immutable.
 *
 * @param inOrder the first guard sees a call first, so its error wins
 * @param isUsual whether the member votes, knows a leader, and has no CORRUPT alarm
 */
record Guards(List<Guard> inOrder, BooleanSupplier isUsual) {
    /** {@code isUsuallyNeeded} tells by a unary method's full name whether the guard has work on a member in the usual state. */
    record Guard(ServerInterceptor interceptor, Predicate<String> isUsuallyNeeded) {
        static Guard always(ServerInterceptor interceptor) {
            return new Guard(interceptor, method -> true);
        }

        static Guard ifUnusual(ServerInterceptor interceptor) {
            return new Guard(interceptor, method -> false);
        }
    }

    Guards {
        inOrder = List.copyOf(inOrder);
    }

    /** The same service, behind the guards. */
    ServerServiceDefinition around(ServerServiceDefinition service) {
        var guarded = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> guarded.addMethod(around(method)));
        return guarded.build();
    }

    private <A, B> ServerMethodDefinition<A, B> around(ServerMethodDefinition<A, B> method) {
        ServerCallHandler<A, B> all = chain(method, guard -> true);
        if (method.getMethodDescriptor().getType() != MethodType.UNARY) {
            return method.withServerCallHandler(all);
        }
        String name = method.getMethodDescriptor().getFullMethodName();
        ServerCallHandler<A, B> usual = chain(method, guard -> guard.isUsuallyNeeded.test(name));
        return method.withServerCallHandler(
                (call, headers) -> (isUsual.getAsBoolean() ? usual : all).startCall(call, headers));
    }

    private <A, B> ServerCallHandler<A, B> chain(ServerMethodDefinition<A, B> method,
            Predicate<Guard> isChosen) {
        ServerCallHandler<A, B> handler = method.getServerCallHandler();
        for (Guard guard : inOrder.reversed()) {
            if (isChosen.test(guard)) {
                ServerCallHandler<A, B> next = handler;
                handler = (call, headers) -> guard.interceptor.interceptCall(call, headers, next);
            }
        }
        return handler;
    }
}

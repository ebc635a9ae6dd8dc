// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import java.time.Duration;

/** Scripts for the workload of locks. */
public final class LockScripts {
    private static final Duration SETTLING = Duration.ofSeconds(1);

    private LockScripts() {}

    /** Root holds a lock, and sets the password of a waiter. That ends the waiter's token, so it logs in and queues again. */
    public static void endTokenOfWaiter(Workloads workloads) {
        Script root = workloads.script("root");
        Request.Put holder = root.put("lock/0", 0, 0);
        Job interrupt = root.pause(SETTLING)
                .then(root.call(AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest
                                .newBuilder().setName("app").setPassword("app").build()))
                .then(root.pause(SETTLING))
                .then(root.send(() -> new Request.DeleteRange(KeyRange.of(holder.key()), false)));
        workloads.start("CONTEST", root.send(() -> holder)
                .then(new Contest("lock").enter(workloads.script("app")).beside(interrupt)));
    }
}

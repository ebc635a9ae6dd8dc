// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.server.auth.AuthStore;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.grpc.CorruptGuard;
import io.jangada.server.internal.ports.MemberTls;
import io.jangada.server.internal.standby.StandbyGuard;
import io.jangada.server.metrics.ServerMetrics;

/** The parts that exist before a start opens any port or file, and that several of its steps need. */
record SharedParts(ServerConfig config, ServerOptions options, ServerThreads threads,
        Teardown teardown, Ending ending, ServerMetrics metrics, MemberTls tls, AuthStore auth,
        CorruptGuard corruptGuard, StandbyGuard standbyGuard, CurrentMember member) {

    static SharedParts of(ServerConfig config, ServerOptions options, Ending ending) {
        ServerMetrics metrics = new ServerMetrics(config.http().extensiveMetrics());
        ServerThreads threads = new ServerThreads(config, ending::failed);
        return new SharedParts(config, options, threads, new Teardown(threads), ending, metrics,
                new MemberTls(config, threads.background()), new AuthStore(), new CorruptGuard(),
                new StandbyGuard(), new CurrentMember());
    }
}

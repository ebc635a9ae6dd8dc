// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.admission.Restrictions;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.metrics.ServerMetrics;
import io.jangada.server.internal.ports.MemberTls;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.time.TimerGrid;

/** The parts that exist before a start opens any port or file, and that several of its steps need. */
record SharedParts(ServerConfig config, ServerOptions options, Platform platform,
        ServerThreads threads,
        Teardown teardown, Ending ending, ServerMetrics metrics, MemberTls tls, AuthStore auth,
        Restrictions restrictions, CurrentMember member,
        Scheduler scheduler) {

    static SharedParts of(ServerConfig config, ServerOptions options, Platform platform,
            Ending ending) {
        ServerMetrics metrics = new ServerMetrics(config.http().extensiveMetrics());
        ServerThreads threads = new ServerThreads(config.name(), platform.workers(),
                ending::failed);
        Scheduler scheduler = new Scheduler(new Capacities(platform.sizes(), config.limits()),
                threads.clock()::nanos);
        tickLater(scheduler, threads.serverLoop(), threads.clock());
        return new SharedParts(config, options, platform, threads, new Teardown(platform.workers()),
                ending, metrics,
                new MemberTls(config, threads.background()), new AuthStore(), new Restrictions(),
                new CurrentMember(), scheduler);
    }

    private static void tickLater(Scheduler scheduler, EventLoop loop, Clock clock) {
        loop.schedule(() -> {
            scheduler.tick();
            tickLater(scheduler, loop, clock);
        }, TimerGrid.delayNanos(clock.nanos(), Scheduler.TICK.toNanos()));
    }
}

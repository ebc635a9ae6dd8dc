// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Opens the host after the application's beans have started, and closes it before they stop. Thread-safe: the threads that start and stop
 * the context write and read the volatile fields.
 */
final class HostLifecycle
        implements
            SmartLifecycle,
            SmartInitializingSingleton,
            ApplicationListener<ApplicationContextEvent> {
    static final String NAME = "raftLifecycle";

    /** Below the web server (2,048 less than the default), and above Spring's executors (half of the default). */
    private static final int PHASE = DEFAULT_PHASE - 4_096;
    private static final Logger LOGGER = System.getLogger(HostLifecycle.class.getName());

    private final RaftHost host;
    private final HostShutdown shutdown;
    private final Runnable opened;
    private final ConfigurableApplicationContext context;
    private final RelatedBeans beans;
    private final AtomicBoolean isShuttingDown = new AtomicBoolean();
    private volatile boolean isRunning;
    private volatile boolean isRefreshed;

    HostLifecycle(RaftHost host, HostShutdown shutdown, Runnable opened,
            ConfigurableApplicationContext context) {
        this.host = host;
        this.shutdown = shutdown;
        this.opened = opened;
        this.context = context;
        beans = new RelatedBeans(context.getBeanFactory());
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.orderAfterNeeds(NAME);
        beans.orderBeforeUsers(NAME, RaftHost.class);
        beans.runBeforeDestruction(this::shutDown); // If the start fails, Spring may destroy the beans without a stop.
    }

    @Override
    public void start() {
        try {
            host.open();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed.getMessage(), failed);
        }
        isRunning = true;
        opened.run();
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            isRefreshed = true;
        } else if (event instanceof ContextClosedEvent) {
            orderLazyBeans();
        }
    }

    /* A lazy bean keeps its phase if it may be the storage of a group. */
    private void orderLazyBeans() {
        beans.orderAfterNeeds(NAME);
        if (beans.undeclaredGroups(host).isEmpty()) {
            beans.orderBeforeUsers(NAME, RaftNode.class);
        }
    }

    @Override
    public void stop() {
        if (isRefreshed && !context.isClosed()) {
            return; // The context may start again, but a host opens only once.
        }
        shutDown();
        isRunning = false;
    }

    private void shutDown() {
        if (isShuttingDown.getAndSet(true)) {
            return;
        }
        List<String> others = beans.otherDependentsWithDestroyMethod();
        if (!others.isEmpty()) {
            LOGGER.log(Level.INFO,
                    "the Raft member stops before Spring destroys {0}, so their destroy methods cannot use it",
                    others);
        }
        List<String> lateUsers = beans.usersWithDestroyMethod();
        if (lateUsers.isEmpty()) {
            shutdown.run();
            return;
        }
        Optional<String> risk = riskOfDelay();
        if (risk.isPresent()) {
            LOGGER.log(Level.WARNING,
                    "stopping the Raft member now, because {0}. The destroy methods of {1} cannot use the member;"
                            + " if they need it, move that work into SmartLifecycle.stop",
                    risk.get(), lateUsers);
            shutdown.run();
        } else {
            beans.shutDownBetweenUsersAndOthers(shutdown);
            LOGGER.log(Level.INFO,
                    "delaying the shutdown of the Raft member until Spring has destroyed these"
                            + " beans, whose destroy methods may still need the member: {0}",
                    lateUsers);
        }
    }

    /* If Spring closed the storage of a running group, a save could store a part of the state, and the log would drop the rest. */
    private Optional<String> riskOfDelay() {
        List<Long> undeclared = beans.undeclaredGroups(host);
        if (!undeclared.isEmpty()) {
            return Optional.of("the RaftNode of group " + undeclared.get(0)
                    + " is no bean, so Spring might close its storage first");
        }
        List<String> lifecycles = beans.neededLifecycles();
        return lifecycles.isEmpty()
                ? Optional.empty()
                : Optional.of("a group depends on the lifecycle beans " + lifecycles);
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}

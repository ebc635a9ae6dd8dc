// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.grpc.BindableService;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.StartException;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.duties.Publisher;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.health.Readiness;
import io.jangada.server.internal.text.ScriptMessages;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last step of a start: the member catches up, lets clients in, publishes its attributes, and becomes ready once it votes. The starting
 * thread begins this, and the server loop continues it.
 */
record Serving(SharedParts shared, OpenPorts ports, StartedGroup group,
        ClientServices.Parts parts) {
    private static final Logger LOGGER = LoggerFactory.getLogger(Serving.class);

    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    /** Begins, and does not wait for the other members. */
    void start() {
        if (group.member().node().status().confState().voters().size() != 1) {
            shared.platform().warmUp(); // Meanwhile, the member finds a leader. A single member does not wait for that.
        }
        if (shared.config().corruption().initialCheck()) {
            group.corruption().checkInitially(group.member(), this::checked);
        } else {
            serve();
        }
    }

    private void checked(boolean isSound) {
        if (isSound) {
            serve();
        } else {
            group.data().repair().refused();
        }
    }

    private void serve() {
        ClientServices services = shared.teardown()
                .own(new ClientServices(parts, group.hub(), shared.threads(), shared.platform()));
        shared.metrics().attach(group.hub(), services::watchStreamCount);
        shared.metrics().attach(
                services.services().stream().<BindableService>map(bound -> () -> bound).toList());
        openOnceCaughtUp(services);
    }

    /* Before that, the state is older than what clients have already seen. It may lack users, or even this member's own entry. And
     * proposals from this time might be applied by a snapshot, and then nobody answers them. */
    private void openOnceCaughtUp(ClientServices services) {
        EventLoop loop = shared.threads().serverLoop();
        Runnable again = () -> loop.schedule(() -> openWithoutLeader(services), RETRY_NANOS);
        Runnable caughtUp = () -> group.version().await(() -> open(services), again);
        group.member().readIndex(() -> loop.execute(caughtUp), refusal -> {
            if (refusal != EtcdError.STOPPED) {
                again.run();
            }
        });
    }

    /* Without a leader, there may be nothing newer to wait for. But a member that has never served has nothing to show. */
    private void openWithoutLeader(ClientServices services) {
        if (group.member().status().leader() == 0 && group.member().hasPublished()) {
            open(services);
        } else {
            openOnceCaughtUp(services);
        }
    }

    /* The group has started with the URLs of a state that may have been behind the log, and a configuration wins over old entries. */
    private void updateAddresses() {
        try {
            GroupInternals.of(group.member().node())
                    .updateAddresses(GroupSettings.members(group.data().repair().peerUrls()));
        } catch (StartException malformed) {
            LOGGER.warn(
                    "a peer URL in the member list is invalid, so this member keeps using its current peer"
                            + " addresses; check the URLs with etcdctl member list reason=\"{}\"",
                    malformed.getMessage());
        }
    }

    private void open(ClientServices services) {
        boolean hasLoss = group.member().hasLoss();
        if (!hasLoss) {
            updateAddresses();
        }
        ports.registry().open(services.services());
        ports.console().serve(services.access(), parts.peers());
        long entryBytes = EntryMemory.ofHeap(shared.platform().sizes());
        new Publisher(group.member(), shared.platform().tuning().publishedEntryBytes(entryBytes),
                () -> published(hasLoss)).start();
    }

    private void published(boolean wasRepaired) {
        if (wasRepaired) {
            updateAddresses();
        }
        group.data().home().caughtUp();
        ports.clients().logServing();
        Readiness.await(group.member(), () -> {
            ScriptMessages.ready();
            shared.ending().served();
        });
    }
}

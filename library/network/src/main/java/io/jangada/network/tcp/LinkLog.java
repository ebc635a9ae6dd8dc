// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.internal.LoggedReasons;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Logs the state of a {@link PeerLink}. Members start one after the other, so a peer that has never answered causes no warning at first.
 * Belongs to the link's event loop.
 */
final class LinkLog {
    private static final System.Logger LOG = System.getLogger(PeerLink.class.getName());
    private static final Duration TIME_TO_START = Duration.ofMinutes(1);

    private final String peer;
    private final InstantSource clock;
    private final Instant due;
    private LoggedReasons failures;
    private boolean mayBeStarting = true;

    LinkLog(long peer, InstantSource clock) {
        this.peer = Long.toHexString(peer);
        this.clock = clock;
        this.due = clock.instant().plus(TIME_TO_START);
        this.failures = new LoggedReasons(clock);
    }

    void connected(String address) {
        warnAfresh();
        LOG.log(System.Logger.Level.INFO,
                () -> "connected to a peer peer=" + peer + " address=" + address);
    }

    /** A process has answered at the peer's address, and the handshake has failed. */
    void rejected() {
        if (mayBeStarting) {
            warnAfresh();
        }
    }

    void disconnected(String reason) {
        if (mayBeStarting && !clock.instant().isBefore(due)) {
            warnAfresh();
        }
        if (failures.add(reason)) {
            LOG.log(mayBeStarting ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
                    () -> "not connected to a peer, trying again peer=" + peer + " reason=\""
                            + reason.replace('"', '\'') + '"');
        }
    }

    private void warnAfresh() {
        mayBeStarting = false;
        failures = new LoggedReasons(clock);
    }
}

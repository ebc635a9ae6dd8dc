// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log messages that scripts and alerts wait for. Most have etcd's words. Do not reword them.
 *
 * <p>"Bitnami" is the function {@code is_node_still_a_member} in {@code libetcd.sh} of Bitnami's image. If a pod has data and its cluster
 * is healthy, this function starts the member and reads its log, without a time limit. After some messages the script <b>deletes the
 * member's data</b>, and adds a new member. So log each message only where etcd would. Thread-safe.
 */
public final class ScriptMessages {
    /** The line that each layer logs for an unexpected exception in a request. Alerts match it. */
    public static final String REQUEST_FAILED = "request failed unexpectedly hint=\"unless the cause is corrupt"
            + " data or an OOM, report this as a bug\"";

    private static final Logger LOGGER = LoggerFactory.getLogger(ScriptMessages.class);

    private ScriptMessages() {}

    /** The member serves and votes. etcd's end-to-end tests wait for this ({@code EtcdServerReadyLines}). */
    public static void ready() {
        LOGGER.info("ready to serve client requests");
    }

    /** A peer has admitted this member. Bitnami keeps the data. */
    public static void established(long self, long peer) {
        LOGGER.info("established TCP streaming connection with remote peer"
                + " local-member-id={} remote-peer-id={}", hex(self), hex(peer));
    }

    /** The cluster has removed this member. Bitnami deletes the data. */
    public static void removed(long self) {
        LOGGER.warn("the member has been permanently removed from the cluster local-member-id={}",
                hex(self));
    }

    /** A peer of this cluster expects the member {@code wanted} at this member's address. Bitnami deletes the data. */
    public static void memberIdMismatch(long self, long peer, long wanted) {
        LOGGER.warn("ignored streaming request; ID mismatch local-member-id={}"
                + " remote-peer-id-from={} remote-peer-id-header={}", hex(self), hex(peer),
                hex(wanted));
    }

    /** This member has dialed a peer, and has reached another cluster. Bitnami looks for the field {@code error}, and deletes the data. */
    public static void clusterIdMismatch(long self, long peer) {
        LOGGER.warn("a peer belongs to another cluster local-member-id={} remote-peer-id={}"
                + " error={}", hex(self), hex(peer), "cluster ID mismatch");
    }

    /** The process ends, because the member cannot start or go on. etcd's level is fatal, after which Bitnami would delete intact data. */
    public static void cannotRun(String reason) {
        LOGGER.error("the member cannot run error={}", reason);
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}

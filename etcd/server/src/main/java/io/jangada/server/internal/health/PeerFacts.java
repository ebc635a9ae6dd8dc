// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a member knows of another one. Immutable.
 *
 * @param name the other member's name; its ID if it has none
 * @param failure why it is not connected; empty if it is, or if no attempt has failed yet
 * @param version the version of commands and state that it knows; 0 if it has not told
 * @param trialFailure why a new connection would fail, although it is connected; otherwise empty
 */
record PeerFacts(String name, String failure, int version, String trialFailure) {

    /** Words of the reason with which members of all releases refuse another origin. */
    private static final String OTHER_ORIGIN = "belong to different";
    private static final String RESTORED = "A snapshot restore or --force-new-cluster has left the two members in"
            + " different clusters. Stop the members that have the wrong data.";
    private static final String MIXED_TLS = "The scheme of a member's peer URL, http or https, must match its"
            + " --listen-peer-urls. Compare them with jangada member list --consistency=s. If the member is meant to use TLS,"
            + " keep it on, and follow \"Turning on peer TLS\" in security.md. To correct a URL: jangada member update ID --peer-urls=URL";
    private static final String WRONG_URL = "Correct the peer URL: jangada member update ID --peer-urls=URL";
    /** Words of a reason, and what helps then. The first match counts. */
    static final List<Map.Entry<String, String>> ADVICE = List.of(
            Map.entry("another member answers there",
                    WRONG_URL),
            Map.entry("is wanted, but this is", WRONG_URL),
            Map.entry("is not this member's cluster",
                    "One of the two members has the data or the token of a different cluster. Check the peer URL, --data-dir and"
                            + " --initial-cluster-token."),
            Map.entry("removed from the cluster",
                    "Stop the removed member. To use its machine again, add it as a new member."),
            Map.entry("speaks HTTP",
                    "If etcd runs there, migrate that member too, because etcd and Jangada cannot run in one cluster."
                            + " Otherwise correct the peer URL."),
            Map.entry("protocol versions", "Upgrade one version at a time."),
            Map.entry(OTHER_ORIGIN, RESTORED),
            Map.entry("members has not started", "Start the other restored or imported members."),
            Map.entry("does not speak TLS", MIXED_TLS), Map.entry("may want TLS", MIXED_TLS),
            Map.entry("speaks TLS", MIXED_TLS), Map.entry("in the TLS handshake", MIXED_TLS),
            Map.entry("certificate is out of date",
                    "Renew the other member's certificate, or correct the clocks."),
            Map.entry("certificate is not accepted",
                    "Give the other member a certificate that is signed by a trusted CA, is valid for its host"
                            + " name, and has an allowed name."),
            Map.entry("refuses this end's certificate",
                    "Check this member's certificate. The other member's log has the reason."),
            Map.entry("nothing heard for", PeerFacts.SILENT),
            Map.entry("no handshake within",
                    PeerFacts.SILENT + " Also check that the peer is running Jangada, not etcd."));
    private static final String SILENT = "If this persists or recurs, look for an overloaded machine or packet loss.";

    PeerFacts(String name, String failure, int version) {
        this(name, failure, version, "");
    }

    List<Finding> judge(String own, int ownVersion) {
        List<Finding> found = new ArrayList<>();
        if (!failure.isEmpty()) {
            found.add(Finding.warning(Check.PEERS,
                    own + " is not connected to " + name + ": " + failure,
                    ADVICE.stream().filter(row -> failure.contains(row.getKey()))
                            .map(Map.Entry::getValue)
                            .findFirst()
                            .orElse("Start that member, and open its peer port in the firewall.")));
        }
        if (failure.contains(OTHER_ORIGIN)) {
            found.add(OriginFacts
                    .twoOrigins(own + " and " + name
                            + " refuse to connect to each other, because a restore or"
                            + " --force-new-cluster has left them in different clusters"));
        }
        if (!trialFailure.isEmpty()) {
            found.add(failedTrial(own));
        }
        // The words are the same on each newer member, so that a list of all findings has them once.
        if (version != 0 && version < ownVersion) {
            found.add(Finding.warning(Check.VERSIONS,
                    name + " runs an older version: it supports version " + version
                            + " of the replicated data format, but other members support version "
                            + ownVersion,
                    "Finish the upgrade, one member at a time."));
        }
        return found;
    }

    private Finding failedTrial(String own) {
        String subject = "a new connection from " + own + " to " + name;
        if (trialFailure.equals(PeerTrials.UNFINISHED)) {
            return Finding.warning(Check.PEERS, subject + " " + trialFailure,
                    "Check again before you restart a member. " + SILENT);
        }
        String text = subject + " would fail: " + trialFailure;
        String advice = "Do not restart any member yet, because only the existing connection still works. ";
        return trialFailure.contains("certificate") || trialFailure.contains("TLS failed")
                ? Finding.warning(Check.CERTIFICATES, text,
                        advice + "Fix the peer certificates, CA files or revocation lists of the two members.")
                : Finding.warning(Check.PEERS, text,
                        advice + "Read the other member's log, and check the DNS and the firewall.");
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.tls.KnownCertificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TLS files of one side of a member. Immutable.
 *
 * @param side {@code clients} or {@code peers}
 * @param certificates those in use
 * @param refusal why the member does not use the files that are there now; empty if it does
 */
record TlsFacts(String side, List<KnownCertificate> certificates, String refusal) {

    List<Finding> judge(String name, Instant now) {
        List<Finding> found = new ArrayList<>();
        if (!refusal.isEmpty()) {
            found.add(Finding.warning(Check.CERTIFICATES,
                    "the TLS files of " + name + " for " + side
                            + " have changed and are no good, so the member cannot load them: "
                            + refusal,
                    "Fix the files before the next restart, which would fail. Until then, the member keeps using"
                            + " the certificates that it loaded earlier."));
        }
        found.addAll(CertificateRule.judge(name, side, certificates, now));
        return found;
    }

    Stream<Report.Expiry> expiries(Instant now) {
        return CertificateRule.current(certificates, now).stream()
                .map(one -> new Report.Expiry(side,
                        one.isTrusted(), Finding.cut(one.subject()), one.notAfter()));
    }
}

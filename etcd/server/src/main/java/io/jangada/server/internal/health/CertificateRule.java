// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.tls.KnownCertificate;
import io.jangada.network.tls.OwnCertificates;
import io.jangada.network.tls.PeerTls;
import io.jangada.server.config.TlsSide;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** Judges when certificates and authorities end, for a running member and for one before its start. Stateless. */
public final class CertificateRule {
    /** A certificate gets a warning so long before it expires. */
    static final Duration RENEWAL_TIME = Duration.ofDays(30);
    private static final String RELOADS = " A running member reloads the files automatically.";

    private CertificateRule() {}

    /**
     * Reads and judges the {@code files} of a member that does not run. Blocks.
     *
     * @throws IOException if a file is missing or invalid
     */
    public static List<Finding> judgeFiles(String owner, String side, TlsSide files,
            InstantSource clock) throws IOException {
        return files instanceof TlsSide.Files(PeerTls tls)
                ? judge(owner, side, new OwnCertificates(tls, clock).certificates(),
                        clock.instant())
                : List.of();
    }

    /**
     * What is wrong with {@code all} at {@code now}.
     *
     * @param owner the member's name
     * @param side {@code clients} or {@code peers}
     * @param all the member's certificates and authorities for that side
     */
    public static List<Finding> judge(String owner, String side, List<KnownCertificate> all,
            Instant now) {
        List<Finding> found = new ArrayList<>();
        for (KnownCertificate one : current(all, now)) {
            String name = one.isTrusted()
                    ? "the CA " + one.subject() + " that " + owner + " trusts for " + side
                    : "the certificate " + one.subject() + " that " + owner + " presents to "
                            + side;
            String file = " (" + one.file() + ")";
            String advice = (one.isTrusted()
                    ? "Add a new CA on all members, reissue the certificates with it, and then remove the old CA."
                    : "Renew the certificate.") + RELOADS;
            if (now.isAfter(one.notAfter())) {
                found.add(invalid(one, all, now,
                        name + " has expired: it was valid until " + one.notAfter() + file,
                        advice));
            } else if (now.isBefore(one.notBefore())) {
                found.add(invalid(one, all, now,
                        name + " is not valid before " + one.notBefore() + file,
                        "Correct the clock of this machine, or of the machine that issued the certificate."));
            } else if (!one.notAfter().isAfter(now.plus(RENEWAL_TIME))) {
                found.add(Finding.warning(Check.CERTIFICATES, name + " expires at " + one.notAfter()
                        + ", in " + Spans.text(Duration.between(now, one.notAfter())) + file,
                        advice));
            }
        }
        return found;
    }

    /** Leaves out each authority that has a valid successor of the same name: a file has both while certificates are renewed. */
    static List<KnownCertificate> current(List<KnownCertificate> all, Instant now) {
        return all.stream().filter(one -> !one.isTrusted() || all.stream()
                .noneMatch(other -> other.isTrusted() && isValid(other, now)
                        && other.subject().equals(one.subject())
                        && other.notAfter().isAfter(one.notAfter())))
                .toList();
    }

    /* An invalid authority breaks nothing for certain if the file has a valid one, unless it has signed the member's own chain. */
    private static Finding invalid(KnownCertificate one, List<KnownCertificate> all, Instant now,
            String text, String advice) {
        boolean isSpare = one.isTrusted()
                && all.stream().anyMatch(other -> other.isTrusted() && isValid(other, now))
                && all.stream()
                        .noneMatch(own -> !own.isTrusted() && own.issuer().equals(one.subject()));
        return isSpare
                ? Finding.warning(Check.CERTIFICATES, text, advice)
                : Finding.problem(Check.CERTIFICATES, text, advice);
    }

    private static boolean isValid(KnownCertificate one, Instant now) {
        return !now.isBefore(one.notBefore()) && !now.isAfter(one.notAfter());
    }
}

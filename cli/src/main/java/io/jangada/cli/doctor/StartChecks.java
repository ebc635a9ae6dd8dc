// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.server.Preflight;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.TracingConfig;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks whether a member can start on this machine with its flags, and will run well. It leaves no file behind. Used by one thread. */
public final class StartChecks {
    private static final Duration RENEWAL_TIME = Duration.ofDays(30);

    private final ServerConfig config;
    private final InstantSource clock;
    private final Preflight preflight;
    private final List<Finding> found = new ArrayList<>();

    private StartChecks(ServerConfig config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        preflight = new Preflight(config, clock);
    }

    /** Runs all checks for a member with {@code flags}. Blocks for a few seconds. */
    public static Findings run(FlagValues flags, InstantSource clock) {
        try {
            StartChecks checks = new StartChecks(ServerFlags.config(flags), clock);
            var unusedOptions = ServerOptions.of(flags);
            var unusedTracing = TracingConfig.of(flags);
            checks.flags(flags);
            return checks.machine();
        } catch (ConfigException invalid) {
            return new Findings(List.of(invalid(invalid)));
        }
    }

    static Finding invalid(ConfigException invalid) {
        return Finding.problem("flags", String.valueOf(invalid.getMessage()),
                "Correct the flag; jangada server --help explains it.");
    }

    private void flags(FlagValues flags) {
        List<String> notes = new ArrayList<>(flags.notes());
        notes.addAll(config.tlsNotes());
        found.addAll(Findings.or(notes.stream()
                .filter(note -> !note.startsWith(FlagValues.USING_FILE))
                .map(note -> Finding.warning("flags", note, "Correct the setting, or remove it."))
                .toList(), Finding.ok("flags", "the member accepts them")));
    }

    private Findings machine() {
        boolean isFirstStart = data();
        found.addAll(new DiskChecks(config).run());
        found.addAll(ClockChecks.run(config.walDir(), clock.instant(), ClockChecks.source()));
        found.add(files(preflight.connectionsPossible(), config.limits().connectionsMax()));
        found.addAll(new AddressChecks(preflight, isFirstStart).run());
        certificate("clients", preflight::clientCertificate);
        certificate("peers", preflight::peerCertificate);
        return new Findings(found);
    }

    /** Returns whether the member would begin without data. */
    private boolean data() {
        try {
            boolean isFirstStart = preflight.isFirstStart();
            found.add(Finding.ok("data", config.dataDir() + (isFirstStart
                    ? " has no member yet"
                    : " has a member, which will ignore the --initial-... flags")));
            return isFirstStart;
        } catch (StartException | IOException unusable) {
            found.add(Finding.problem("data", String.valueOf(unusable.getMessage()),
                    "Give each member its own --data-dir, and run this check as the member's user."
                            + " If the member runs, check it with: jangada doctor"));
            return false;
        }
    }

    static Finding files(int connectionsPossible, int connectionsMax) {
        return connectionsPossible >= connectionsMax
                ? Finding.ok("open files", "enough for " + connectionsMax + " clients")
                : Finding.warning("open files",
                        "the limit allows " + connectionsPossible + " clients, not "
                                + connectionsMax,
                        "Raise it (ulimit -n, or LimitNOFILE of the service), or lower"
                                + " --max-client-connections.");
    }

    /** Checks a certificate, and tells when it expires. */
    private interface CertificateCheck {
        Optional<Instant> expiry() throws IOException, CertificateException;
    }

    private void certificate(String side, CertificateCheck check) {
        try {
            check.expiry().ifPresent(expiry -> found.add(expiry(side, expiry)));
        } catch (IOException unusable) {
            found.add(Finding.problem("certificates", "for " + side + ": " + unusable.getMessage(),
                    "Name a PEM certificate and its unencrypted key that this user may read."));
        } catch (CertificateException refused) {
            found.add(Finding.problem("certificates",
                    side + " will refuse it: " + refused.getMessage(),
                    "Get a new certificate from a trusted authority, with all advertised hosts"
                            + " as alternative names."));
        }
    }

    private Finding expiry(String side, Instant expiry) {
        String fact = "the one for " + side + " expires at "
                + expiry.truncatedTo(ChronoUnit.SECONDS);
        return expiry.isAfter(clock.instant().plus(RENEWAL_TIME))
                ? Finding.ok("certificates", fact)
                : Finding.warning("certificates", fact,
                        "Renew it. A running member reads the new files by itself.");
    }
}

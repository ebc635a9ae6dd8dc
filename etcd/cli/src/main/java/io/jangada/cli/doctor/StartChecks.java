// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.server.Preflight;
import io.jangada.server.StartException;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.TlsSide;
import io.jangada.server.config.TracingConfig;
import io.jangada.server.internal.auth.JwtTokens;
import io.jangada.server.internal.health.CertificateRule;
import io.jangada.server.internal.lifecycle.StartRehearsal;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks whether a member can start on this machine with its flags, and will run well. It leaves no file behind. Used by one thread. */
public final class StartChecks {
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
            ServerOptions options = ServerOptions.of(flags);
            var _ = TracingConfig.of(flags);
            if (checks.config.auth().token() instanceof AuthConfig.Jwt jwt) {
                var _ = JwtTokens.open(jwt, clock);
            }
            checks.flags(flags);
            options.auditLog().flatMap(AuditConfig::file).flatMap(DiskChecks::auditLog)
                    .ifPresent(checks.found::add);
            return checks.machine(flags.bool("force-new-cluster"));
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
                .toList(), Finding.ok("flags", "no invalid flag found")));
    }

    private Findings machine(boolean forces) {
        boolean isFirstStart = data(forces);
        found.addAll(new DiskChecks(config).run());
        found.addAll(ClockChecks.run(config.walDir(), clock.instant(), ClockChecks.source()));
        found.add(files(preflight.connectionsPossible(), config.limits().connectionsMax()));
        found.addAll(new AddressChecks(preflight, isFirstStart).run());
        certificate("clients", config.tls().clients(), preflight::clientCertificate);
        certificate("peers", config.tls().peers(), preflight::peerCertificate);
        return new Findings(found);
    }

    /** Returns whether the member would begin without data. */
    private boolean data(boolean forces) {
        boolean isFirstStart;
        try {
            isFirstStart = preflight.isFirstStart();
        } catch (StartException | IOException unusable) {
            found.add(Finding.problem("data",
                    FileErrors.message(unusable, config.dataDir(), config.walDir()),
                    "Give each member its own --data-dir, and run this check as the user that runs the member. If"
                            + " the member is already running, check it with: jangada doctor"));
            return false;
        }
        try {
            if (forces) {
                new StartRehearsal(preflight.config()).checkForcing();
            }
            found.addAll(Findings.or(
                    new StartRehearsal(preflight.config()).checkData().stream()
                            .map(StartChecks::loss).toList(),
                    Finding.ok("data", config.dataDir() + (isFirstStart
                            ? " has no member data yet"
                            : " already has member data, so the member will ignore the --initial-... flags"))));
        } catch (StartException refused) {
            found.add(refusal("data", refused));
        }
        return isFirstStart;
    }

    private static Finding loss(String what) {
        return Finding.warning("data", what,
                "Check the disk and its mounts, and put any missing files back before the start. Otherwise the member gives"
                        + " up the affected data, perhaps for good, and waits for the other members to repair it. They must be running, and"
                        + " form a quorum without it.");
    }

    static Finding refusal(String check, StartException refused) {
        return Finding.problem(check, String.valueOf(refused.getMessage()),
                "The member would fail to start with this error. See docs/server/troubleshooting.md: \"The member does not"
                        + " start\".");
    }

    static Finding files(int connectionsPossible, int connectionsMax) {
        return connectionsPossible >= connectionsMax
                ? Finding.ok("open files",
                        "the open file limit is high enough for " + connectionsMax + " clients")
                : Finding.warning("open files",
                        "too few open files: the limit allows " + connectionsPossible
                                + " clients, not " + connectionsMax + " (--max-client-connections)",
                        "Raise the limit (ulimit -n, or LimitNOFILE in the systemd unit), or lower"
                                + " --max-client-connections.");
    }

    /** Checks a certificate, and tells when it expires. */
    private interface CertificateCheck {
        Optional<Instant> expiry() throws IOException, CertificateException;
    }

    private void certificate(String side, TlsSide files, CertificateCheck check) {
        try {
            Optional<Instant> expiry = check.expiry();
            if (expiry.isPresent()) {
                List<Finding> dates = CertificateRule.judgeFiles(config.name(), side, files, clock)
                        .stream().map(Finding::of).toList();
                found.addAll(Findings.or(dates, Finding.ok("certificates", "the certificate for "
                        + side + " expires at " + expiry.get().truncatedTo(ChronoUnit.SECONDS))));
            }
        } catch (IOException unusable) {
            found.add(Finding.problem("certificates",
                    "cannot load the TLS files for " + side + ": " + unusable.getMessage(),
                    "Specify a PEM certificate and its unencrypted key, both readable by this user."));
        } catch (CertificateException refused) {
            found.add(Finding.problem("certificates",
                    side + " will refuse this member's certificate: " + refused.getMessage(),
                    "Get a new certificate from a trusted CA, with all advertised hosts as subject alternative names."));
        }
    }
}

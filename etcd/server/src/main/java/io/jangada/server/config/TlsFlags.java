// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.tls.KeyFiles;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.PeerTrust;
import io.jangada.network.tls.TlsOptions;
import io.jangada.network.tls.TlsOptions.SourceAddress;
import io.jangada.server.internal.net.ClientAlpn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Parses etcd's flags for TLS. The flags for clients and those for peers have nearly the same names, except for the prefix {@code peer-}.
 * As in etcd, a trusted CA for the other side means that the other side must send a certificate.
 */
final class TlsFlags {
    private static final long DAYS_OF_A_YEAR = 365;

    private final FlagValues flags;
    private final List<String> versions;
    private final List<String> cipherSuites;

    private TlsFlags(FlagValues flags) throws ConfigException {
        this.flags = flags;
        this.versions = GoTls.versions(flags.text("tls-min-version"),
                flags.text("tls-max-version"));
        this.cipherSuites = GoTls.cipherSuites(flags.text("cipher-suites"), versions);
    }

    /**
     * Parses {@code flags} for both sides.
     *
     * @throws ConfigException if flags that belong together are missing, or flags exclude each other
     */
    static TlsConfig read(FlagValues flags) throws ConfigException {
        TlsFlags all = new TlsFlags(flags);
        return new TlsConfig(all.clients(), all.peers(),
                flags.bool("client-cert-auth")
                        ? TlsConfig.CertificateUse.USER
                        : TlsConfig.CertificateUse.CONNECTION);
    }

    private TlsSide clients() throws ConfigException {
        Names names = new Names("cert-file", "key-file", "trusted-ca-file", "client-cert-auth",
                "client-crl-file", "auto-tls", "client-cert-file", "client-key-file",
                "client-cert-allowed-cn", "client-cert-allowed-hostname");
        return side(names, ClientAlpn.addTo(options(names)));
    }

    private TlsSide peers() throws ConfigException {
        Names names = new Names("peer-cert-file", "peer-key-file", "peer-trusted-ca-file",
                "peer-client-cert-auth", "peer-crl-file", "peer-auto-tls", "peer-client-cert-file",
                "peer-client-key-file", "peer-cert-allowed-cn", "peer-cert-allowed-hostname");
        return side(names, options(names)
                .withSourceAddress(flags.bool("peer-skip-client-san-verification")
                        ? SourceAddress.ANY
                        : SourceAddress.NAMED));
    }

    /** The names of the flags for one side. */
    private record Names(String certificate, String key, String authority, String clientAuth,
            String revocations, String auto, String dialerCertificate, String dialerKey,
            String commonNames, String hostnames) {}

    private TlsOptions options(Names names) throws ConfigException {
        requirePair(names.dialerCertificate, names.dialerKey);
        String dialer = flags.text(names.dialerCertificate);
        String revoked = flags.text(names.revocations);
        return TlsOptions.DEFAULT.withProtocol(versions, cipherSuites)
                .withRevocationFiles(revoked.isEmpty() ? List.of() : List.of(Path.of(revoked)))
                .withDialerKeys(dialer.isEmpty()
                        ? List.of()
                        : List.of(new KeyFiles(Path.of(dialer),
                                Path.of(flags.text(names.dialerKey)))));
    }

    private TlsSide side(Names names, TlsOptions options) throws ConfigException {
        List<String> commonNames = list(names.commonNames);
        List<String> hostnames = list(names.hostnames);
        require(commonNames.isEmpty() || hostnames.isEmpty(),
                "--" + names.commonNames + " and --" + names.hostnames
                        + " cannot be combined: set only one of them");
        requirePair(names.certificate, names.key);
        String certificate = flags.text(names.certificate);
        String authority = flags.text(names.authority);
        boolean hasNames = !commonNames.isEmpty() || !hostnames.isEmpty();
        boolean requiresCertificate = flags.bool(names.clientAuth) || !authority.isEmpty();
        if (!certificate.isEmpty()) {
            require(!hasNames || requiresCertificate,
                    "--" + names.commonNames + " and --" + names.hostnames + " need --"
                            + names.clientAuth
                            + " or --" + names.authority
                            + ": without one of these flags, the member requests no certificate to check");
            return new TlsSide.Files(new PeerTls(Path.of(certificate),
                    Path.of(flags.text(names.key)), trust(authority, requiresCertificate),
                    commonNames, hostnames, options));
        }
        boolean isAuto = flags.bool(names.auto);
        boolean checks = requiresCertificate || hasNames || !options.revocationFiles().isEmpty();
        require(!isAuto || !checks, "--" + names.auto
                + " does not verify certificates, so it cannot be combined with --"
                + names.authority
                + ", --"
                + names.clientAuth + ", --" + names.revocations + ", --" + names.commonNames
                + " or --" + names.hostnames);
        return isAuto ? new TlsSide.SelfMade(validity(), options) : new TlsSide.Plain();
    }

    /* Without a file, the operating system's CAs are trusted, as in etcd. */
    private static PeerTrust trust(String authority, boolean requiresCertificate) {
        if (!authority.isEmpty()) {
            return new PeerTrust.Mutual(Path.of(authority));
        }
        return new PeerTrust.PublicAuthorities(
                requiresCertificate ? PeerTrust.Dialers.PROVEN : PeerTrust.Dialers.ANYONE);
    }

    private Duration validity() throws ConfigException {
        long years = flags.number("self-signed-cert-validity");
        require(years >= 1 && years <= 100,
                "--self-signed-cert-validity is " + years + ", must be between 1 and 100 years");
        return Duration.ofDays(years * DAYS_OF_A_YEAR);
    }

    private void requirePair(String certificate, String key) throws ConfigException {
        require(flags.text(certificate).isEmpty() == flags.text(key).isEmpty(),
                "--" + certificate + " and --" + key + " must be set together");
    }

    private static void require(boolean holds, String what) throws ConfigException {
        if (!holds) {
            throw new ConfigException(what);
        }
    }

    private List<String> list(String name) {
        return Arrays.stream(flags.text(name).split(",", -1)).map(String::strip)
                .filter(one -> !one.isEmpty()).toList();
    }
}

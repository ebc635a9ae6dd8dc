// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The authorities that the operating system trusts, from the same places as in Go (crypto/x509:
 * root_linux.go, root_unix.go). On Windows and macOS, which store them elsewhere, this uses the
 * JDK's. Pure functions over the file system; they block.
 */
final class SystemAuthorities {
    private static final List<String> FILES = List.of("/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
            "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "/etc/ssl/cert.pem");
    private static final List<String> DIRECTORIES = List.of("/etc/ssl/certs",
            "/etc/pki/tls/certs");

    /** Read at the first use, and then kept while the process runs, as in Go. */
    private static final class Once {
        private static final List<X509Certificate> ALL = List.copyOf(read());

        private static Collection<X509Certificate> read() {
            String system = System.getProperty("os.name", "");
            return system.startsWith("Windows") || system.startsWith("Mac")
                    ? ofTheJdk()
                    : in(System.getenv(), FILES, DIRECTORIES);
        }
    }

    private SystemAuthorities() {}

    /** All trusted authorities; empty if the system has none. */
    static List<X509Certificate> all() {
        return Once.ALL;
    }

    /**
     * The authorities in the first readable file of {@code files} and in all {@code directories},
     * unless {@code variables} name others.
     */
    static Collection<X509Certificate> in(Map<String, String> variables, List<String> files,
            List<String> directories) {
        String file = variables.getOrDefault("SSL_CERT_FILE", "");
        String directory = variables.getOrDefault("SSL_CERT_DIR", "");
        // Most certificates are both in the file and in the directory.
        Set<ByteBuffer> all = new LinkedHashSet<>();
        for (String one : file.isEmpty() ? files : List.of(file)) {
            if (Files.isReadable(Path.of(one))) {
                all.addAll(TlsFiles.encoded(Path.of(one)));
                break;
            }
        }
        for (String one : directory.isEmpty()
                ? directories
                : Arrays.asList(directory.split(":", -1))) {
            entries(Path.of(one)).forEach(entry -> all.addAll(TlsFiles.encoded(entry)));
        }
        return all.stream().map(SystemAuthorities::certificate).flatMap(Optional::stream).toList();
    }

    /* Skips a certificate that the JDK cannot parse, so that the others stay usable. */
    private static Optional<X509Certificate> certificate(ByteBuffer encoded) {
        byte[] der = new byte[encoded.remaining()];
        encoded.duplicate().get(der);
        try {
            return Optional.of(TlsFiles.certificate(der));
        } catch (CertificateException malformed) {
            System.getLogger(SystemAuthorities.class.getName()).log(System.Logger.Level.WARNING,
                    "ignoring an unreadable CA certificate in the system's trust store", malformed);
            return Optional.empty();
        }
    }

    /* Skips links within the directory, because their targets are read anyway. */
    private static List<Path> entries(Path directory) {
        List<Path> entries = new ArrayList<>();
        if (!Files.isDirectory(directory)) {
            return entries;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            for (Path entry : all) {
                boolean isLinkWithin = Files.isSymbolicLink(entry)
                        && Files.readSymbolicLink(entry).getNameCount() == 1
                        && !Files.readSymbolicLink(entry).isAbsolute();
                if (!isLinkWithin && Files.isRegularFile(entry)) {
                    entries.add(entry);
                }
            }
        } catch (IOException _) {
            return entries;
        }
        return entries;
    }

    private static Collection<X509Certificate> ofTheJdk() {
        List<X509Certificate> all = new ArrayList<>();
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init((KeyStore) null);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509TrustManager known) {
                    all.addAll(List.of(known.getAcceptedIssuers()));
                }
            }
        } catch (GeneralSecurityException _) {
            return List.of();
        }
        return List.copyOf(all);
    }
}

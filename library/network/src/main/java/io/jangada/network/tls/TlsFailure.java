// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Describes the failure of a TLS connection in one line for an operator. The TLS libraries nest the
 * cause and word it differently. Pure functions.
 */
public final class TlsFailure {
    /**
     * The reason if the other end closes the connection during the handshake without an error.
     * Probes do that, and so do peers whose time for the handshake is over.
     */
    public static final String CLOSED = "the other end closed the connection in the TLS handshake";

    /** The reason if the other end has sent an alert that this JDK cannot read. It may have given up, or refused the certificate. */
    public static final String ABORTED = "the other end aborted the TLS handshake; it may not trust this end's certificate";

    private static final int CAUSES_MAX = 16;
    /** Has etcd's text for this situation too: operators and their alerts search logs for it. */
    private static final String SEE_ITS_LOG = "see the other end's log for the reason (in etcd's words: remote"
            + " error: tls: bad certificate)";
    /** Older JDKs try to decrypt the two bytes of an alert from a peer that gave up before it had the keys (JDK-8331682). */
    private static final String UNREADABLE_ALERT = "AEAD cipher fragment (2)";
    private static final Pattern ALERT = Pattern.compile("fatal alert: (\\w+)");
    /**
     * The other end's alerts about this end's certificate. It never gives more details (RFC 8446,
     * 6.2).
     */
    private static final Map<String, String> ALERTS = Map.of(
            "certificate_required", "a certificate is required, but this end sent none",
            "certificate_expired", "the certificate has expired",
            "certificate_revoked", "the certificate is revoked",
            "unknown_ca", "the other end does not trust the CA that issued the certificate",
            "bad_certificate", SEE_ITS_LOG,
            "unsupported_certificate", SEE_ITS_LOG,
            "certificate_unknown", SEE_ITS_LOG,
            "access_denied", SEE_ITS_LOG);

    private TlsFailure() {}

    /** Whether {@code cause} is a TLS failure or was caused by one. */
    public static boolean isTls(Throwable cause) {
        return find(cause, SSLException.class) != null;
    }

    /** The reason of a TLS failure. */
    public static String reason(Throwable cause) {
        if (find(cause, NotSslRecordException.class) != null) {
            return "the other end does not speak TLS";
        }
        if (find(cause, ClosedChannelException.class) != null) {
            return CLOSED;
        }
        if (isAboutServerName(cause)) {
            return "the client asks for a server name (SNI) that the JDK refuses, such as one with an underscore."
                    + " Use another name, or start the JVM with -Djdk.tls.server.disableExtensions=server_name";
        }
        if (find(cause, CertificateExpiredException.class) != null
                || find(cause, CertificateNotYetValidException.class) != null) {
            return "the other end's certificate is out of date: " + last(cause).getMessage();
        }
        if (find(cause, CertificateException.class) != null) {
            return "the other end's certificate is not accepted: " + explained(last(cause));
        }
        String told = String.valueOf(last(cause).getMessage());
        if (told.contains("user_canceled") || told.contains("close_notify during handshake")) {
            return CLOSED;
        }
        if (told.contains(UNREADABLE_ALERT)) {
            return ABORTED;
        }
        if (told.contains("exceeds the maximum allowed")) {
            return "the other end's certificate chain or list of CAs is too long for this JVM. Shorten it, or raise the system"
                    + " properties jdk.tls.maxCertificateChainLength and jdk.tls.maxHandshakeMessageSize: "
                    + told;
        }
        return refusal(told).orElse("TLS failed: " + told);
    }

    private static boolean isAboutServerName(Throwable cause) {
        SSLException failure = find(cause, SSLException.class);
        return failure != null
                && String.valueOf(failure.getMessage()).contains("Illegal server name");
    }

    /** Whether the JDK has refused to read a certificate only because it has no subject, or its issuer has none. */
    private static boolean isAboutEmptyName(Throwable cause) {
        String told = String.valueOf(last(cause).getMessage());
        return told.contains("Empty issuer DN") || told.contains("subject field is empty");
    }

    /** The message of {@code cause}, with the remedy if the JDK refuses a certificate that Go would read. */
    static String explained(Throwable cause) {
        return isAboutEmptyName(cause)
                ? "the certificate or its issuer has no subject, so the JDK cannot read it, although etcd can."
                        + " Reissue it with a subject, such as a common name ("
                        + last(cause).getMessage() + ")"
                : String.valueOf(cause.getMessage());
    }

    private static Optional<String> refusal(String told) {
        Matcher alert = ALERT.matcher(told);
        return alert.find() && ALERTS.containsKey(alert.group(1))
                ? Optional.of("the other end refuses this end's certificate (" + alert.group(1)
                        + "): " + ALERTS.get(alert.group(1)))
                : Optional.empty();
    }

    private static Throwable last(Throwable cause) {
        Throwable last = cause;
        for (int i = 0; i < CAUSES_MAX && last.getCause() != null; i++) {
            last = last.getCause();
        }
        return last;
    }

    private static <T extends Throwable> @Nullable T find(Throwable cause, Class<T> type) {
        Throwable next = cause;
        for (int i = 0; i < CAUSES_MAX && next != null; i++) {
            if (type.isInstance(next)) {
                return type.cast(next);
            }
            next = next.getCause();
        }
        return null;
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.internal.JarCheck;
import io.jangada.network.internal.ReloadedFiles;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts for a member's connections. Before a handshake, but at most once a second, this
 * checks whether the files have changed. If so, it uses their new content for further handshakes;
 * existing connections stay. If the new files are invalid, it logs each reason once and continues
 * with the last valid ones.
 *
 * <p>It uses the JDK's TLS, because BoringSSL accepts neither Ed25519 nor P-521 from the other end,
 * and refuses some key usages. Thread-safe: contexts are published as a whole, and at most one
 * thread reads the files.
 */
public final class TlsContexts {
    private static final System.Logger LOG = System.getLogger(TlsContexts.class.getName());
    private static final long LOOK_MILLIS = 1_000;
    /**
     * The number of handshakes that may wait for the DNS at the same time, each on its own thread.
     */
    private static final int NAMED_HANDSHAKES_MAX = 16;

    /**
     * The TLS contexts for both directions. Immutable.
     *
     * @param acceptor for connections from peers
     * @param dialer for connections to peers
     */
    public record Contexts(SslContext acceptor, SslContext dialer) {}

    private record Loaded(Contexts contexts, List<KnownCertificate> certificates) {}

    /** Null if the keys come from {@link TlsManagers}, and not from files. */
    private final @Nullable PeerTls tls;
    private final Executor blocking;
    private final AtMost named;
    /** Computes the other handshakes of accepted connections, on at most half of the cores. */
    private final AtMost computing;
    private final Semaphore longMessages = new Semaphore(LongMessages.CONNECTIONS_MAX);
    private final InstantSource clock;
    private final AtomicLong lookedMillis;
    private final ReloadedFiles<Loaded> loaded;

    private TlsContexts(@Nullable PeerTls tls, ReloadedFiles<Loaded> loaded, Executor blocking,
            InstantSource clock) {
        this.tls = tls;
        this.blocking = blocking;
        this.named = new AtMost(NAMED_HANDSHAKES_MAX, blocking);
        this.computing = new AtMost(Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 2),
                blocking);
        this.clock = clock;
        this.lookedMillis = new AtomicLong(clock.millis());
        this.loaded = loaded;
    }

    /**
     * Reads the files. Blocks.
     *
     * @param blocking reads the files again, and computes the handshakes of accepted connections
     * @param clock tells when to check the files again, and whether a certificate has expired
     * @throws TlsFileException if a file is missing, unreadable or invalid, or the key does not
     *     belong to the certificate
     */
    public static TlsContexts open(PeerTls tls, Executor blocking, InstantSource clock)
            throws TlsFileException {
        JarCheck.requireNetty();
        return new TlsContexts(tls, new ReloadedFiles<>(files(tls), () -> load(tls, clock)),
                blocking, clock);
    }

    /**
     * Uses the application's managers. There are no files to reload, and no {@link #certificates} to list.
     *
     * @param blocking computes the handshakes of accepted connections
     * @throws IOException as {@link TlsManagers#contexts} does
     */
    public static TlsContexts open(TlsManagers managers, Executor blocking) throws IOException {
        return new TlsContexts(null,
                new ReloadedFiles<>(List.of(), () -> new Loaded(managers.contexts(), List.of())),
                blocking, InstantSource.system());
    }

    /**
     * Calls {@code then} once with the contexts for a handshake. This happens at once, unless the
     * files must be checked: then a thread that may block calls it soon. Any thread; does not
     * block.
     */
    public void current(Consumer<Contexts> then) {
        if (!isTimeToLook()) {
            then.accept(latest());
            return;
        }
        try {
            blocking.execute(() -> {
                reload();
                then.accept(latest());
            });
        } catch (RejectedExecutionException _) {
            then.accept(latest());
        }
    }

    /** The contexts from the last check of the files, without another check. Any thread. */
    public Contexts latest() {
        return loaded.latest().contexts();
    }

    /** The certificates of the {@linkplain #latest latest} contexts, with their chains, and the authorities in the file. Any thread. */
    public List<KnownCertificate> certificates() {
        return loaded.latest().certificates();
    }

    /**
     * Checks the files now, without a handshake, and uses them if they have changed. Blocks.
     *
     * @return why the files are invalid, so that the former ones stay in use; empty if they are valid
     */
    public Optional<String> reload() {
        if (tls == null) {
            return Optional.empty();
        }
        Path certificate = tls.certificateFile();
        return loaded.check(
                () -> LOG.log(System.Logger.Level.INFO,
                        "TLS files read again certificate=" + certificate),
                reason -> LOG.log(System.Logger.Level.WARNING,
                        () -> "TLS files have changed and are no good, the former ones stay in use: "
                                + reason
                                + " hint=\"the new TLS files are invalid and were not loaded. Fix them;"
                                + " no restart is needed\""));
    }

    /**
     * Creates the TLS handler for an accepted connection, on the connection's loop. A thread that
     * may block computes the handshake, and checks the source address if it must. The handler
     * refuses renegotiation.
     */
    public SslHandler accept(Contexts now, Channel channel) {
        boolean isNamed = tls != null
                && tls.options().sourceAddress() == TlsOptions.SourceAddress.NAMED;
        if (isNamed && channel.remoteAddress() instanceof InetSocketAddress from
                && from.getAddress() != null) {
            return BackgroundHandshake.of(now.acceptor().newEngine(channel.alloc(),
                    from.getAddress().getHostAddress(), from.getPort()), channel, named,
                    longMessages);
        }
        return BackgroundHandshake.of(now.acceptor().newEngine(channel.alloc()), channel,
                computing, longMessages);
    }

    private boolean isTimeToLook() {
        long now = clock.millis();
        long last = lookedMillis.get();
        boolean due = now - last >= LOOK_MILLIS || now < last;
        return due && lookedMillis.compareAndSet(last, now);
    }

    private static List<Path> files(PeerTls tls) {
        var files = new ArrayList<>(List.of(tls.certificateFile(), tls.keyFile()));
        files.addAll(tls.options().revocationFiles());
        tls.options().dialerKeys().forEach(
                keys -> files.addAll(List.of(keys.certificateFile(), keys.keyFile())));
        switch (tls.trust()) {
            case PeerTrust.Mutual mutual -> files.add(mutual.authorityFile());
            case PeerTrust.AcceptorOnly acceptor -> files.add(acceptor.authorityFile());
            case PeerTrust.PublicAuthorities _ -> {
            }
            case PeerTrust.Anyone _ -> {
            }
        }
        return List.copyOf(files);
    }

    private static Loaded load(PeerTls tls, InstantSource clock) throws TlsFileException {
        TlsMaterial material = TlsMaterial.load(tls);
        warnIfExpired(tls, material.certificate(), clock);
        try {
            return new Loaded(
                    new Contexts(acceptor(tls, material, clock), dialer(tls, material, clock)),
                    material.known(tls));
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            // The TLS library throws many kinds of exceptions for an unsuitable key or certificate.
            throw new TlsFileException(tls.certificateFile(), "cannot be used for TLS: "
                    + e.getMessage(), e);
        }
    }

    private static void warnIfExpired(PeerTls tls, X509Certificate certificate,
            InstantSource clock) {
        if (certificate.getNotAfter().toInstant().isBefore(clock.instant())) {
            LOG.log(System.Logger.Level.WARNING,
                    () -> "the certificate in " + tls.certificateFile()
                            + " has expired, peers will refuse it; notAfter="
                            + certificate.getNotAfter().toInstant()
                            + " hint=\"renew the certificate; no restart is needed\"");
        }
    }

    private static SslContext acceptor(PeerTls tls, TlsMaterial material, InstantSource clock)
            throws GeneralSecurityException {
        boolean provesDialers = tls.trust().provesDialers();
        // Without a trust manager, the JDK would read its own authorities.
        TrustManager trust = provesDialers
                ? NamedTrustManager.of(tls, material, clock)
                : NamedTrustManager.of(List.of());
        return new ContextBuilder(tls.options()).acceptor(new OneKey(material.acceptor()), trust,
                provesDialers ? ClientAuth.REQUIRE : ClientAuth.NONE);
    }

    private static SslContext dialer(PeerTls tls, TlsMaterial material, InstantSource clock)
            throws IOException {
        SslContextBuilder builder = new ContextBuilder(tls.options()).dialer();
        if (tls.trust() instanceof PeerTrust.Anyone) {
            return ContextBuilder.trustingAnyone(builder).build();
        }
        if (!(tls.trust() instanceof PeerTrust.AcceptorOnly)) {
            builder.keyManager(new OneKey(material.dialer()));
        }
        return builder.trustManager(NamedTrustManager.of(tls, material, clock)).build();
    }
}

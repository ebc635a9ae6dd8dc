// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.HostPort;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.datadir.PeerUrlsFile;
import io.jangada.server.internal.datadir.PeerUrlsFile.Content;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the first connection to a peer uses TLS (ADR 42). A member obeys the scheme of each peer URL, as etcd does.
 *
 * <p>Releases up to 0.6.0 ignored these schemes, so their member lists may be wrong. A member without a {@link PeerUrlsFile} therefore
 * connects as it listens. It begins to obey once it has caught up, and finds that no URL contradicts that.
 *
 * <p>It also obeys at once if its data directory is new, and one of the initial URLs has another scheme than its listen URL. An
 * import or a restore does not know the flags, and always creates the file. The flags overrule the file if the member listens only with
 * TLS, and all URLs in the file say http. The operator has then probably turned on TLS for all members at once, as earlier releases
 * required.
 *
 * <p>If the flags overrule the file, the member drops the file once a peer accepts its connection. But if it first
 * applies an update of its own URL to https, it obeys that list. Flags never overrule an https URL: behind a proxy, they may be outdated.
 * The library's addresses have no scheme, so the network asks this class about each address.
 *
 * <p>Thread-safe: one lock for changes, which publishes the result for the event loops. The file has its own lock.
 */
public final class PeerSchemes {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerSchemes.class);

    private final long self;
    private final boolean listensWithTls;
    private final PeerUrlsFile file;
    private final Executor fileWork;
    private Map<Long, List<String>> members = Map.of();
    private long membersIndex = -1;
    private boolean isCaughtUp;
    private Map<Long, List<String>> warnedOf = Map.of();
    /** Null while the member connects as it listens. Written under the lock, read by any thread. */
    private volatile @Nullable Obeyed obeyed;
    /** Whether the member uses TLS although it obeys only http URLs. Written under the lock, read by any thread. */
    private volatile boolean isOverruled;
    /** What the file has, and whether it may still be written. The file's lock guards both. */
    private @Nullable Content stored;
    private boolean isClosed;

    private record Obeyed(Content content, Map<HostPort, Boolean> isTlsByAddress) {
        static Obeyed of(Content content) {
            Map<HostPort, Boolean> isTls = new HashMap<>();
            List<ServerUrl> urls = content.urls().stream().flatMap(PeerSchemes::parsed).toList();
            urls.forEach(url -> isTls.put(url.address(), url.isTls()));
            // MemberAdd can give an address a second scheme. Then the other URLs decide.
            urls.forEach(url -> isTls.remove(url.address(), !url.isTls()));
            return new Obeyed(content, isTls);
        }
    }

    /**
     * Reads {@code file}. Blocks.
     *
     * @param fileWork writes the file again
     */
    public PeerSchemes(ServerConfig config, long self, PeerUrlsFile file, Executor fileWork)
            throws IOException, StartException {
        this.self = self;
        this.listensWithTls = listensWithTls(config);
        this.file = file;
        this.fileWork = fileWork;
        stored = file.load().orElse(null);
        obeyed = stored == null ? null : Obeyed.of(stored);
        isOverruled = stored != null && overrules(config, stored.urls());
        if (isOverruled) {
            LOGGER
                    .warn("this member listens only with TLS, but knows only http peer URLs, so it"
                            + " connects to all peers with TLS hint=\"if you turn on TLS one member at a time, and"
                            + " this member does not become ready, stop it, and copy member/peer-urls* from a healthy member\"");
        }
    }

    /**
     * Whether the member connects with TLS despite these peer URLs. Up to 0.6.0, operators turned on TLS by restarting all members with
     * other flags, and left the member list as it was.
     */
    public static boolean overrules(ServerConfig config, List<String> urls) {
        return config.listenPeerUrls().stream().allMatch(ServerUrl::isTls)
                && urls.stream().noneMatch(PeerUrlsFile::isTls);
    }

    /** Whether a peer port of {@code config} uses TLS. */
    public static boolean listensWithTls(ServerConfig config) {
        return config.listenPeerUrls().stream().anyMatch(ServerUrl::isTls);
    }

    /** Whether a connection to {@code address} uses TLS. For an address without a URL, it does if any URL or own port does. */
    public boolean isTls(HostPort address) {
        Obeyed now = obeyed;
        if (now == null || isOverruled) {
            return listensWithTls;
        }
        return now.isTlsByAddress().getOrDefault(address,
                listensWithTls || now.isTlsByAddress().containsValue(true));
    }

    /** Takes the peer URLs of the member list, by member ID, as they are at the applied {@code index}. After a repair, it may fall. */
    public synchronized void follow(Map<Long, List<String>> peerUrls, long index) {
        if (!peerUrls.isEmpty()) {
            members = peerUrls;
            membersIndex = index;
            reconsider();
        }
    }

    /** Records that the member has applied an entry of its own, so its member list is current. */
    public synchronized void caughtUp() {
        isCaughtUp = true;
        reachedPeer();
        reconsider();
    }

    /** Records that a peer has accepted a connection. If the flags have overruled its URL, that URL is wrong. */
    public synchronized void reachedPeer() {
        if (isOverruled) {
            obeyed = null;
            isOverruled = false;
            fileWork.execute(this::save);
        }
    }

    /** Writes a change that still waits for its turn, and no later one. Call it before the directory is unlocked. Blocks. */
    public void close() {
        synchronized (file) {
            save();
            isClosed = true;
        }
    }

    private void reconsider() {
        Content listed = new Content(membersIndex,
                members.values().stream().flatMap(List::stream).toList());
        Obeyed before = obeyed;
        if (before != null) {
            Content old = before.content();
            boolean isNews = old.index() == Content.INITIAL || !old.urls().equals(listed.urls());
            if (isNews && (isCaughtUp || listed.index() > old.index())
                    && (!isOverruled || hasOwnTlsUrl())) {
                obey(listed);
            }
        } else if (isCaughtUp && listed.urls().stream().noneMatch(this::contradicts)) {
            obey(listed);
        } else if (isCaughtUp && !members.equals(warnedOf)) {
            warnedOf = members;
            members.forEach(this::warn);
        }
    }

    /* The flags are explained: this member is the first of a cluster that turns on TLS one member at a time. */
    private boolean hasOwnTlsUrl() {
        return members.getOrDefault(self, List.of()).stream().anyMatch(PeerUrlsFile::isTls);
    }

    private boolean contradicts(String url) {
        return PeerUrlsFile.isTls(url) != listensWithTls;
    }

    private void obey(Content listed) {
        obeyed = Obeyed.of(listed);
        isOverruled = false;
        fileWork.execute(this::save);
    }

    private void warn(long member, List<String> urls) {
        if (urls.stream().noneMatch(this::contradicts)) {
            return;
        }
        String mode = listensWithTls ? "with TLS" : "without TLS";
        LOGGER.warn(
                "a peer URL has another scheme than this member uses member={} peer-urls={} hint=\"{}\"",
                Long.toHexString(member), String.join(",", urls),
                "this member connects to all peers " + mode
                        + " until all URLs agree. If that member listens "
                        + mode
                        + " too, correct its URLs with etcdctl member update, before you add or replace a member."
                        + " Otherwise this member cannot reach it: stop no other member before both have one scheme");
    }

    /* After a failure, the next start takes the URLs from the state again. */
    private void save() {
        synchronized (file) {
            Optional<Content> current = Optional.ofNullable(obeyed).map(Obeyed::content);
            if (isClosed || current.equals(Optional.ofNullable(stored))) {
                return;
            }
            try {
                file.store(current);
                stored = current.orElse(null);
            } catch (IOException failed) {
                LOGGER.warn(
                        "cannot write member/peer-urls hint=\"check the disk, and restart"
                                + " this member before you change the scheme of a peer URL\"",
                        failed);
            }
        }
    }

    private static Stream<ServerUrl> parsed(String url) {
        try {
            return Stream.of(ServerUrl.parse("peer URL", url));
        } catch (ConfigException _) {
            return Stream.empty(); // No member can run there.
        }
    }
}

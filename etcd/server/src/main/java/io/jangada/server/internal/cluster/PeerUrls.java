// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import io.jangada.network.HostPort;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;

/**
 * The peer URLs of a member in a client's request. Immutable.
 *
 * @param urls sorted by their texts; at least one
 */
public record PeerUrls(List<ServerUrl> urls) {
    /** Each member stores and parses the URLs, and a follower must pass them to the leader in one question. */
    private static final int CHARACTERS_MAX = 16 << 10;

    public PeerUrls {
        urls = urls.stream().sorted().toList();
    }

    /**
     * Parses the URLs from a client's request.
     *
     * @throws RequestRejected if there is none, one is malformed or given twice, or they are too long
     */
    public static PeerUrls parse(List<String> texts) {
        String joined = String.join(",", texts);
        if (joined.length() > CHARACTERS_MAX) {
            throw new RequestRejected(EtcdError.MEMBER_BAD_URLS);
        }
        try {
            PeerUrls all = new PeerUrls(ServerUrl.parseList("peer URLs", joined));
            if (all.urls.stream().distinct().count() < texts.size()) {
                throw new RequestRejected(EtcdError.MEMBER_BAD_URLS);
            }
            return all;
        } catch (ConfigException _) {
            throw new RequestRejected(EtcdError.MEMBER_BAD_URLS);
        }
    }

    /** The URLs as they were given, in sorted order. */
    public List<String> texts() {
        return urls.stream().map(ServerUrl::text).toList();
    }

    /** The addresses of the URLs. */
    List<HostPort> addresses() {
        return urls.stream().map(ServerUrl::address).toList();
    }
}

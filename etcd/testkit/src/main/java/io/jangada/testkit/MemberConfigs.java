// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsSide;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Gives the members of a new cluster their names, folders and free ports. A URL has https if the options ask for TLS on that side. */
final class MemberConfigs {
    static final String TOKEN = "testkit";
    private static final String PLACEHOLDER = "http://127.0.0.1:1";

    private record Draft(String name, ServerConfig.Builder builder, String clientUrl,
            String peerUrl) {}

    private MemberConfigs() {}

    /** @param tls what the cluster itself has turned on; the options may set TLS only if that is nothing */
    static List<ServerConfig> of(int count, Path folder, TlsConfig tls,
            UnaryOperator<ServerConfig.Builder> options)
            throws IOException, ConfigException {
        Iterator<Integer> ports = Ports.free(2 * count).iterator();
        List<Draft> drafts = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = "m" + i;
            ServerConfig.Builder builder = options.apply(
                    ServerConfig.builder(name, folder.resolve(name)).heartbeatIntervalMillis(20)
                            .electionTimeoutMillis(300).tls(tls));
            ServerConfig wanted = builder.initialAdvertisePeerUrls(PLACEHOLDER)
                    .initialCluster(name + "=" + PLACEHOLDER).buildForRestore();
            if (!tls.equals(TlsConfig.PLAIN) && !tls.equals(wanted.tls())) {
                throw new ConfigException(
                        "the options set TLS, and so does mutualTls(): use only one of them");
            }
            drafts.add(new Draft(name, builder,
                    url(wanted.tls().clients(), wanted.listenClientUrls(), ports.next()),
                    url(wanted.tls().peers(), wanted.listenPeerUrls(), ports.next())));
        }
        String initial = drafts.stream().map(draft -> draft.name() + "=" + draft.peerUrl())
                .collect(Collectors.joining(","));
        List<ServerConfig> configs = new ArrayList<>();
        for (Draft draft : drafts) {
            configs.add(draft.builder().listenClientUrls(draft.clientUrl())
                    .advertiseClientUrls(draft.clientUrl())
                    .listenPeerUrls(draft.peerUrl()).initialAdvertisePeerUrls(draft.peerUrl())
                    .initialCluster(initial).initialClusterToken(TOKEN).build());
        }
        return configs;
    }

    /* An https URL without a certificate then fails as in a real member. */
    private static String url(TlsSide side, List<ServerUrl> wanted, int port) {
        boolean isPlain = side instanceof TlsSide.Plain
                && wanted.stream().noneMatch(ServerUrl::isTls);
        return (isPlain ? "http" : "https") + "://127.0.0.1:" + port;
    }
}

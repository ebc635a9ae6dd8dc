// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.cli.client.ClientOptions;
import io.jangada.remote.internal.client.EtcdClient;
import io.jangada.remote.internal.output.CommandFailure;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The members of the pods, as the cluster knows them. Each call connects and logs in again, since members restart in between. It blocks,
 * and throws {@link CommandFailure} if the cluster refuses or does not answer.
 *
 * @param peerUrls of all pods that the chart can have, by ordinal. A member with another URL is not the chart's, and stays as it is
 */
record Members(ClientOptions client, List<String> peerUrls) {

    Members {
        peerUrls = List.copyOf(peerUrls);
    }

    /** The members' IDs, by ordinal. */
    Map<Integer, Long> ids() {
        Map<Integer, Long> ids = new HashMap<>();
        call("list the members", etcd -> {
            var request = MemberListRequest.newBuilder().setLinearizable(true).build();
            for (var member : etcd.cluster().memberList(request).getMembersList()) {
                member.getPeerURLsList().stream().filter(peerUrls::contains)
                        .forEach(url -> ids.put(peerUrls.indexOf(url), member.getID()));
            }
        });
        return ids;
    }

    void add(int ordinal) {
        var request = MemberAddRequest.newBuilder().addPeerURLs(peerUrls.get(ordinal)).build();
        call("add a member", etcd -> etcd.cluster().memberAdd(request));
    }

    void remove(long id) {
        var request = MemberRemoveRequest.newBuilder().setID(id).build();
        call("remove a member", etcd -> etcd.cluster().memberRemove(request));
    }

    private void call(String purpose, Consumer<EtcdClient> work) {
        try {
            client.run((etcd, ignored) -> work.accept(etcd));
        } catch (IOException | CommandFailure failed) {
            throw CommandFailure.error("cannot " + purpose + ": " + failed.getMessage());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw CommandFailure.interrupted("interrupted");
        }
    }
}

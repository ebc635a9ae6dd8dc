// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The members of the pods, as the cluster knows them. Each call connects and logs in again, since members restart in between. It blocks,
 * and throws {@link CommandFailure} if the cluster refuses or does not answer.
 *
 * @param peerUrls of all pods that the chart can have, by ordinal. A member on another host is not the chart's, and stays as it is
 */
record Members(ClientOptions client, List<String> peerUrls) {

    Members {
        peerUrls = List.copyOf(peerUrls);
    }

    /** The IDs of each pod's members, by ordinal. A pod without a member has no entry. */
    Map<Integer, List<Long>> ids() {
        List<Member> listed = new ArrayList<>();
        var request = MemberListRequest.newBuilder().setLinearizable(true).build();
        call("list the members",
                etcd -> listed.addAll(etcd.cluster().memberList(request).getMembersList()));
        return ids(listed);
    }

    /* Only the host name counts. After a reinstallation with peer TLS or another port, the cluster still lists the earlier URLs. */
    Map<Integer, List<Long>> ids(List<Member> listed) {
        List<String> hosts = peerUrls.stream().map(Members::host).toList();
        Map<Integer, List<Long>> ids = new TreeMap<>();
        for (Member member : listed) {
            member.getPeerURLsList().stream().map(Members::host).distinct().filter(hosts::contains)
                    .forEach(host -> ids
                            .computeIfAbsent(hosts.indexOf(host), _ -> new ArrayList<>())
                            .add(member.getID()));
        }
        return ids;
    }

    private static String host(String url) {
        return url.replaceAll("^\\w+://|:\\d+$", "").toLowerCase(Locale.ROOT);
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
            client.runWithoutProxy((etcd, _) -> work.accept(etcd));
        } catch (IOException | CommandFailure failed) {
            throw CommandFailure.error("cannot " + purpose + ": " + failed.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CommandFailure.interrupted("interrupted");
        }
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.api.membership.Member;
import io.jangada.server.config.Versions;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;

/** The JSON of {@code /version} and {@code /members}, in etcd's form. */
public final class Listings {
    /** The answer to {@code /version}, at the client port and at the peer port. */
    public static final String VERSION = "{\"etcdserver\":\"" + Versions.ETCD
            + "\",\"etcdcluster\":\"" + Versions.CLUSTER + "\",\"storage\":\"" + Versions.STORAGE
            + "\"}";

    private Listings() {}

    /** The answer to {@code /members}: in the order of the IDs, and without empty fields. */
    public static String members(List<Member> members) {
        JsonArray all = new JsonArray();
        members.stream().sorted(Comparator.comparing(Member::getID, Long::compareUnsigned))
                .map(Listings::json).forEach(all::add);
        return all + "\n";
    }

    private static JsonObject json(Member member) {
        JsonObject json = new JsonObject();
        json.addProperty("id", new BigInteger(Long.toUnsignedString(member.getID())));
        json.add("peerURLs", array(member.getRaftAttributes().getPeerUrlsList()));
        if (member.getRaftAttributes().getIsLearner()) {
            json.addProperty("isLearner", true);
        }
        if (!member.getMemberAttributes().getName().isEmpty()) {
            json.addProperty("name", member.getMemberAttributes().getName());
        }
        if (member.getMemberAttributes().getClientUrlsCount() > 0) {
            json.add("clientURLs", array(member.getMemberAttributes().getClientUrlsList()));
        }
        return json;
    }

    private static JsonArray array(List<String> urls) {
        JsonArray array = new JsonArray();
        urls.forEach(array::add);
        return array;
    }
}

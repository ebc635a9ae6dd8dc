// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.protobuf.ByteString;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What an entry of etcd says about a member (etcd: membership.ConfigChangeContext). Missing fields are null or false. */
record MemberJson(@Nullable List<String> peerURLs, boolean isLearner, boolean isPromote,
        @Nullable String name, @Nullable List<String> clientURLs) {

    static MemberJson parse(ByteString text) throws EntryRefusedException {
        try {
            MemberJson member = new Gson().fromJson(text.toStringUtf8(), MemberJson.class);
            if (member == null) {
                throw new JsonParseException("the member's JSON record is empty");
            }
            return member;
        } catch (JsonParseException malformed) {
            throw new EntryRefusedException("a malformed member record", malformed);
        }
    }

    Attributes attributes() {
        return Attributes.newBuilder().setName(Objects.requireNonNullElse(name, ""))
                .addAllClientUrls(Objects.requireNonNullElse(clientURLs, List.of())).build();
    }

    Member member(long id) {
        return Member.newBuilder().setID(id)
                .setRaftAttributes(RaftAttributes.newBuilder().setIsLearner(isLearner)
                        .addAllPeerUrls(Objects.requireNonNullElse(peerURLs, List.of())))
                .setMemberAttributes(attributes()).build();
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.protobuf.ByteString;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.raft.model.ConfState;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The JSON that etcd writes into its database, with the same fields. Pure functions. */
final class Json {
    private static final int CONTROL_END = 0x20;

    private Json() {}

    static ByteString of(Member member) {
        StringBuilder text = new StringBuilder("{\"id\":")
                .append(Long.toUnsignedString(member.getID())).append(",\"peerURLs\":")
                .append(texts(member.getRaftAttributes().getPeerUrlsList()));
        if (member.getRaftAttributes().getIsLearner()) {
            text.append(",\"isLearner\":true");
        }
        if (!member.getMemberAttributes().getName().isEmpty()) {
            text.append(",\"name\":").append(text(member.getMemberAttributes().getName()));
        }
        if (member.getMemberAttributes().getClientUrlsCount() > 0) {
            text.append(",\"clientURLs\":")
                    .append(texts(member.getMemberAttributes().getClientUrlsList()));
        }
        return ByteString.copyFromUtf8(text.append('}').toString());
    }

    /** The fields of a member's JSON except the ID; missing ones are null. */
    private record Fields(@Nullable List<String> peerURLs, boolean isLearner, @Nullable String name,
            @Nullable List<String> clientURLs) {}

    /**
     * The member {@code id}.
     *
     * @param text the JSON with its other fields
     * @throws SnapshotRefusedException if the JSON is malformed or has no peer URLs
     */
    static Member member(long id, ByteString text) throws SnapshotRefusedException {
        Fields fields;
        try {
            fields = new Gson().fromJson(text.toStringUtf8(), Fields.class);
        } catch (JsonParseException malformed) {
            throw new SnapshotRefusedException(
                    "the etcd database is corrupt: cannot decode the record of member "
                            + Long.toHexString(id),
                    malformed);
        }
        if (fields == null || fields.peerURLs == null || fields.peerURLs.isEmpty()) {
            throw new SnapshotRefusedException(
                    "the etcd database is corrupt: it lists member " + Long.toHexString(id)
                            + " without peer URLs");
        }
        return Member.newBuilder().setID(id)
                .setRaftAttributes(RaftAttributes.newBuilder().addAllPeerUrls(fields.peerURLs)
                        .setIsLearner(fields.isLearner))
                .setMemberAttributes(Attributes.newBuilder()
                        .setName(Objects.requireNonNullElse(fields.name, ""))
                        .addAllClientUrls(
                                Objects.requireNonNullElse(fields.clientURLs, List.of())))
                .build();
    }

    static ByteString of(ConfState conf) {
        StringBuilder text = new StringBuilder("{\"voters\":").append(ids(conf.voters()));
        if (!conf.learners().isEmpty()) {
            text.append(",\"learners\":").append(ids(conf.learners()));
        }
        if (!conf.votersOutgoing().isEmpty()) {
            text.append(",\"voters_outgoing\":").append(ids(conf.votersOutgoing()));
        }
        if (!conf.learnersNext().isEmpty()) {
            text.append(",\"learners_next\":").append(ids(conf.learnersNext()));
        }
        return ByteString.copyFromUtf8(
                text.append(",\"auto_leave\":").append(conf.autoLeave()).append('}').toString());
    }

    private static String ids(List<Long> ids) {
        return ids.stream().map(Long::toUnsignedString)
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String texts(List<String> texts) {
        return texts.stream().map(Json::text).collect(Collectors.joining(",", "[", "]"));
    }

    private static String text(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c < CONTROL_END) {
                quoted.append(String.format("\\u%04x", (int) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}

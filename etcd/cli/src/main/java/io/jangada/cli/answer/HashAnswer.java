// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import io.jangada.api.etcd.HashKVResponse;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.GoJson;
import io.jangada.cli.print.Lines;
import io.jangada.cli.print.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The hashes of the members' key-values.
 *
 * @param members that answered
 */
public record HashAnswer(List<Of> members) implements Answer {
    /**
     * The hash of one member.
     *
     * @param endpoint of the member
     * @param hash its response
     */
    public record Of(String endpoint, HashKVResponse hash) {
        private String number() {
            return Integer.toUnsignedString(hash.getHash());
        }

        private List<String> row() {
            return List.of(endpoint, number(), Long.toString(hash.getHashRevision()));
        }
    }

    /** Copies the list. */
    public HashAnswer {
        members = List.copyOf(members);
    }

    @Override
    public void simple(Lines lines) {
        members.forEach(member -> lines.line(String.join(", ", member.row())));
    }

    @Override
    public Object json() {
        return members.isEmpty()
                ? GoJson.NULL
                : members.stream().map(HashAnswer::json).toList();
    }

    private static Map<String, Object> json(Of member) {
        var json = new LinkedHashMap<String, Object>();
        json.put("Endpoint", member.endpoint());
        json.put("HashKV", member.hash());
        return json;
    }

    @Override
    public void fields(Lines lines) {
        for (Of member : members) {
            lines.header(member.hash().getHeader()).quoted("Endpoint", member.endpoint())
                    .field("Hash", member.number())
                    .field("HashRevision", member.hash().getHashRevision()).line("");
        }
    }

    @Override
    public Table table() {
        return new Table(List.of("endpoint", "hash", "hash_revision"),
                members.stream().map(Of::row).toList());
    }
}

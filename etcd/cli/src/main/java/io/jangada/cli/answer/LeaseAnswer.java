// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import com.google.protobuf.Message;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.GoJson;
import io.jangada.cli.print.Lines;
import io.jangada.toolclient.output.GoText;
import java.util.Map;

/**
 * A lease that was granted or renewed.
 *
 * @param text for the simple format
 * @param header of the response
 * @param id of the lease
 * @param ttlSeconds the TTL from now on
 * @param more additional fields of the JSON
 */
public record LeaseAnswer(String text, ResponseHeader header, long id, long ttlSeconds,
        Map<String, Object> more) implements Answer {
    /** Copies {@code more}. */
    public LeaseAnswer {
        more = Map.copyOf(more);
    }

    /** The answer for a new lease. */
    public static LeaseAnswer granted(LeaseGrantResponse response) {
        return new LeaseAnswer(
                "lease " + GoText.lease(response.getID()) + " granted with TTL(" + response.getTTL()
                        + "s)",
                response.getHeader(), response.getID(), response.getTTL(),
                Map.of("Error", response.getError()));
    }

    /** The answer for a renewal. */
    public static LeaseAnswer kept(LeaseKeepAliveResponse response) {
        return new LeaseAnswer(
                "lease " + GoText.lease(response.getID()) + " keepalived with TTL("
                        + response.getTTL() + ")",
                response.getHeader(), response.getID(), response.getTTL(), Map.of());
    }

    @Override
    public void simple(Lines lines) {
        lines.line(text);
    }

    @Override
    public Object json() {
        Map<String, Object> json = GoJson.fields(header);
        json.put("ID", id);
        json.put("TTL", ttlSeconds);
        json.putAll(more);
        return json;
    }

    /** Returns the header, as etcdctl does: its types for leases are not protobuf messages, but contain this one. */
    @Override
    public Message protobuf() {
        return header;
    }

    @Override
    public void fields(Lines lines) {
        lines.header(header).lease("ID", id).field("TTL", ttlSeconds);
    }
}

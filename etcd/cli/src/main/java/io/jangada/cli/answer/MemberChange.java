// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import com.google.protobuf.Message;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.GoJson;
import io.jangada.cli.print.Lines;
import java.util.Locale;

/**
 * A change of a member.
 *
 * @param text etcdctl's message
 * @param response of the server
 */
public record MemberChange(String text, Message response) implements Answer {
    /** The answer {@code Member ID removed from cluster ID}; {@code what} is the part in the middle. */
    public static MemberChange of(long id, String what, ResponseHeader header, Message response) {
        return new MemberChange(text(id, what, header), response);
    }

    static String text(long id, String what, ResponseHeader header) {
        return String.format(Locale.ROOT, "Member %16x %s cluster %16x", id, what,
                header.getClusterId());
    }

    @Override
    public void simple(Lines lines) {
        lines.line(text);
    }

    @Override
    public Object json() {
        return response;
    }

    @Override
    public Object hexJson() {
        return GoJson.hexFields(response);
    }
}

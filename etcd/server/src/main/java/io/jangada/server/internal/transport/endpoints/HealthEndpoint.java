// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import io.jangada.api.etcd.AlarmType;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The endpoint {@code /health}: one line of JSON tells whether this member and its cluster serve. {@code serializable=true} checks only
 * this member. {@code exclude=NOSPACE} ignores that alarm (etcd: checkHealth).
 *
 * @param member empty while the member starts
 * @param told gets the result of each answer: true for healthy
 */
public record HealthEndpoint(Supplier<Optional<LocalMember>> member, Consumer<Boolean> told)
        implements
            HttpEndpoint {
    private static final String NO_LEADER = "RAFT NO LEADER";

    @Override
    public void handle(HttpExchange exchange) {
        if (!exchange.isGet()) {
            return;
        }
        LocalMember present = member.get().orElse(null);
        if (present == null) {
            answer(exchange, NO_LEADER);
            return;
        }
        List<String> excluded = exchange.parameter("exclude");
        for (AlarmType alarm : MemberCheck.alarms(present)) {
            if (!excluded.contains(alarm.name())) {
                answer(exchange, "ALARM " + alarm.name());
                return;
            }
        }
        boolean isLocal = exchange.parameter("serializable").contains("true");
        if (!isLocal && present.status().leader() == 0) {
            answer(exchange, NO_LEADER);
            return;
        }
        MemberCheck read = isLocal ? MemberCheck.SERIALIZABLE_READ : MemberCheck.LINEARIZABLE_READ;
        read.ask(present, List.of(read), problem -> answer(exchange,
                problem.isEmpty() ? "" : "RANGE ERROR:" + problem.replace("range error: ", "")));
    }

    /* The type is text, as in etcd: it sets no type, and Go detects none for JSON (http.DetectContentType). */
    private void answer(HttpExchange exchange, String reason) {
        told.accept(reason.isEmpty());
        exchange.send(reason.isEmpty()
                ? HttpResponseStatus.OK
                : HttpResponseStatus.SERVICE_UNAVAILABLE, HttpExchange.TEXT,
                "{\"health\":\"" + reason.isEmpty() + "\",\"reason\":\"" + escaped(reason) + "\"}");
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import io.jangada.cli.print.Table;
import io.jangada.server.internal.health.TopClients;
import io.jangada.toolclient.output.GoText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The heaviest clients of several members. People get rates; JSON has the sums and the time that they cover. */
public record TopAnswer(List<Of> members) implements Answer {
    private static final List<String> HEADINGS = List.of("CONNS", "REQUESTS/S", "IN/S", "OUT/S",
            "MEMORY", "WAITING", "WAITED", "REFUSED", "CLIENT");
    /** The name comes last, so that it cannot shift a figure. */
    private static final String ROW = "%5s  %10s  %7s  %7s  %7s  %7s  %9s  %7s  %s";
    private static final double MILLIS_PER_SECOND = 1e3;

    /** The list of the member at {@code endpoint}. */
    public record Of(String endpoint, TopClients top) {}

    /** Copies the list. */
    public TopAnswer {
        members = List.copyOf(members);
    }

    @Override
    public void simple(Lines lines) {
        for (Of member : members) {
            TopClients top = member.top();
            if (!member.equals(members.getFirst())) {
                lines.line("");
            }
            lines.line(member.endpoint() + ": " + top.clients().size() + " of " + top.clientCount()
                    + " clients in the last " + Math.round(top.windowMillis() / MILLIS_PER_SECOND)
                    + " s");
            lines.line(ROW.formatted(HEADINGS.toArray()));
            rows(top).forEach(cells -> lines.line(ROW.formatted(cells.toArray())));
        }
    }

    @Override
    public Table table() {
        return new Table(prefixed("ENDPOINT", HEADINGS), members.stream()
                .flatMap(member -> rows(member.top())
                        .map(cells -> prefixed(member.endpoint(), cells)))
                .toList());
    }

    private static List<String> prefixed(String first, List<String> cells) {
        return Stream.concat(Stream.of(first), cells.stream()).toList();
    }

    private static Stream<List<String>> rows(TopClients top) {
        double seconds = top.windowMillis() / MILLIS_PER_SECOND;
        return top.clients().stream().map(client -> List.of(Integer.toString(client.connections()),
                decimal(client.requests() / seconds),
                GoText.size(Math.round(client.receivedBytes() / seconds)),
                GoText.size(Math.round(client.sentBytes() / seconds)),
                GoText.size(client.heldBytes()), Integer.toString(client.waiting()),
                decimal(client.waitedMillis() / MILLIS_PER_SECOND) + " s",
                Long.toString(client.refusals()), client.kind() + " " + client.name()));
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    @Override
    public Object json() {
        return members.stream().map(TopAnswer::fieldsOf).toList();
    }

    private static Map<Object, Object> fieldsOf(Of member) {
        Map<?, ?> top = new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
                .create()
                .fromJson(member.top().json(), Map.class);
        Map<Object, Object> fields = new LinkedHashMap<>();
        fields.put("endpoint", member.endpoint());
        fields.putAll(top);
        return fields;
    }
}

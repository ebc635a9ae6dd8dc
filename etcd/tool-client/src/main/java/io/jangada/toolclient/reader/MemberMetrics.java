// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import java.util.Optional;
import java.util.regex.Pattern;

/** The metrics of one member, in the text format of Prometheus. */
public record MemberMetrics(String text) {
    /** The value of a metric without labels; empty if the member does not tell it. */
    public Optional<Double> sum(String metric) {
        return sum(metric, "");
    }

    private Optional<Double> sum(String metric, String labelsPattern) {
        return Pattern
                .compile("(?m)^" + metric + labelsPattern + " (\\d+(\\.\\d+)?([eE]\\+?\\d+)?)$")
                .matcher(text).results()
                .map(found -> Double.parseDouble(found.group(1))).reduce(Double::sum);
    }

    /** How many calls of the gRPC {@code method} are open. */
    public long openCalls(String method) {
        return startedCalls(method) - calls("grpc_server_handled_total", method);
    }

    /** How many calls of the gRPC {@code method} have begun since the member started. */
    public long startedCalls(String method) {
        return calls("grpc_server_started_total", method);
    }

    private long calls(String metric, String method) {
        return Math.round(sum(metric, "\\{.*grpc_method=\"" + method + "\".*}").orElse(0.0));
    }

    public boolean areOfJangada() {
        return text.contains("\njangada_");
    }
}

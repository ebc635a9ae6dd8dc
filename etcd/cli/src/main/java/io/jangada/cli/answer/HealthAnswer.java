// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import io.jangada.cli.print.Table;
import io.jangada.toolclient.output.GoText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The health of the endpoints.
 *
 * @param endpoints in the order in which they answered
 */
public record HealthAnswer(List<Of> endpoints) implements Answer {
    /**
     * The health of one endpoint.
     *
     * @param endpoint that was checked
     * @param tookNanos the time for the check
     * @param error the reason why it is unhealthy; empty if it is healthy
     */
    public record Of(String endpoint, long tookNanos, String error) {
        /** Whether the endpoint is healthy. */
        public boolean isHealthy() {
            return error.isEmpty();
        }
    }

    /** Copies the list. */
    public HealthAnswer {
        endpoints = List.copyOf(endpoints);
    }

    @Override
    public void simple(Lines lines) {
        endpoints.stream().filter(Of::isHealthy).forEach(one -> lines.line(one.endpoint()
                + " is healthy: successfully committed proposal: took = "
                + GoText.duration(one.tookNanos())));
    }

    /** The lines for standard error in the simple format. */
    public List<String> failures() {
        return endpoints.stream().filter(one -> !one.isHealthy()).map(one -> one.endpoint()
                + " is unhealthy: failed to commit proposal: " + one.error()).toList();
    }

    @Override
    public Object json() {
        return endpoints.stream().map(HealthAnswer::json).toList();
    }

    private static Map<String, Object> json(Of one) {
        var json = new LinkedHashMap<String, Object>();
        json.put("endpoint", one.endpoint());
        json.put("health", one.isHealthy());
        json.put("took", GoText.duration(one.tookNanos()));
        if (!one.isHealthy()) {
            json.put("error", one.error());
        }
        return json;
    }

    @Override
    public void fields(Lines lines) {
        for (Of one : endpoints) {
            lines.quoted("Endpoint", one.endpoint()).field("Health", one.isHealthy())
                    .field("Took", GoText.duration(one.tookNanos())).field("Error", one.error())
                    .line("");
        }
    }

    @Override
    public Table table() {
        return new Table(List.of("endpoint", "health", "took", "error"),
                endpoints.stream().map(one -> List.of(one.endpoint(),
                        Boolean.toString(one.isHealthy()), GoText.duration(one.tookNanos()),
                        one.error())).toList());
    }
}

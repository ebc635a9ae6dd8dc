// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import java.util.Optional;
import java.util.regex.Pattern;

/** The metrics of one member, in the text format of Prometheus. */
public record MemberMetrics(String text) {
    /** The value of a metric without labels; empty if the member does not tell it. */
    public Optional<Double> sum(String metric) {
        return Pattern.compile("(?m)^" + metric + " (\\d+(\\.\\d+)?([eE]\\+?\\d+)?)$")
                .matcher(text).results()
                .map(found -> Double.parseDouble(found.group(1))).reduce(Double::sum);
    }

    public boolean areOfJangada() {
        return text.contains("\njangada_");
    }
}

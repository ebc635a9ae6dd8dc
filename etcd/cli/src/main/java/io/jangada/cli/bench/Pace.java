// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import java.math.BigDecimal;

/** When a run sends its requests. Immutable. */
public sealed interface Pace {
    /** The most requests that may be open at once. */
    int inFlightMax();

    /** For the report. */
    String text();

    /** Each of {@code inFlightMax} clients sends its next request when it has an answer. */
    record Closed(int inFlightMax) implements Pace {
        @Override
        public String text() {
            return inFlightMax + (inFlightMax == 1 ? " client" : " clients");
        }
    }

    /** Requests are due at a fixed rate, whatever the answers do. */
    record Fixed(double perSecond, int inFlightMax) implements Pace {
        @Override
        public String text() {
            return BigDecimal.valueOf(perSecond).stripTrailingZeros().toPlainString() + "/s";
        }
    }
}

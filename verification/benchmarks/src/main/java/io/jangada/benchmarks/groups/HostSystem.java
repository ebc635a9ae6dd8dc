// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import java.io.IOException;

/** The systems that are measured. */
enum HostSystem {
    JANGADA, JRAFT, RATIS;

    Host open(Host.Place place) throws IOException {
        return switch (this) {
            case JANGADA -> new JangadaHost(place);
            case JRAFT -> new JraftHost(place);
            case RATIS -> new RatisHost(place);
        };
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import java.util.List;
import java.util.stream.Stream;

/** The groups of features. */
enum Section {
    CALLS, INTERFACES, MAINTENANCE,
    /** Each operation starts a process, so these rows have no warm-up, and stay out of the mean. */
    COMMANDS;

    List<Feature> features() {
        return switch (this) {
            case CALLS -> Stream
                    .of(ReadFeatures.all(), WriteFeatures.all(), WatchFeatures.all(),
                            LeaseFeatures.all(), LockFeatures.all(), AuthFeatures.all())
                    .flatMap(List::stream).toList();
            case INTERFACES -> InterfaceFeatures.all();
            case MAINTENANCE -> MaintenanceFeatures.all();
            case COMMANDS -> CommandFeatures.all();
        };
    }
}

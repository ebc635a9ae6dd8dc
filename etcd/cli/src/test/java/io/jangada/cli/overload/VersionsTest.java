// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.etcd.WatchResponse;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionsTest {

    private final Versions versions = new Versions();

    @Test
    void eachWatcherHasItsOwnOrder() {
        versions.add(events(0, 1, 2));
        versions.add(events(1, 1));
        versions.add(events(0, 3));

        assertThat(versions.eventCount()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void repeatedOrSkippedEventFails(long second) {
        assertThatThrownBy(() -> versions.add(events(0, 1, second)))
                .hasMessage("a watcher got version " + second + " instead of 2");
    }

    @Test
    void canceledWatcherFails() {
        assertThatThrownBy(() -> versions.add(WatchResponse.newBuilder().setCanceled(true).build()))
                .hasMessageContaining("canceled");
    }

    private static WatchResponse events(long watcher, long... versions) {
        WatchResponse.Builder response = WatchResponse.newBuilder().setWatchId(watcher);
        LongStream.of(versions)
                .forEach(version -> response.addEventsBuilder().getKvBuilder().setVersion(version));
        return response.build();
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.benchmarks.servers.ProcessorTime.OfThread;
import io.jangada.benchmarks.servers.Projection.Limit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ProjectionTest {
    @Test
    void threadWaitsForTheCollectorOfItsOwnMember() {
        Sample sample = oneRequest(new OfThread(1, "apply", 45), new OfThread(2, "apply", 30),
                new OfThread(2, "peers", 40), new OfThread(2, "VM Thread", 10));
        assertThat(Projection.overall(sample)).contains(new Limit("peers", 20_000));
    }

    @Test
    void poolGrowsWithTheCores() {
        Sample sample = oneRequest(new OfThread(1, "clients", 400), new OfThread(1, "apply", 10));
        assertThat(Projection.singleThread(sample)).contains(new Limit("apply", 100_000));
        assertThat(Projection.overall(sample)).contains(new Limit("clients", 10_000));
    }

    @Test
    void onlyTheCoresOfItsBusiestMemberLimitEtcd() {
        Sample sample = oneRequest(new OfThread(1, "etcd", 300), new OfThread(1, "etcd", 100),
                new OfThread(2, "etcd", 350));
        assertThat(Projection.singleThread(sample)).isEmpty();
        assertThat(Projection.overall(sample)).contains(new Limit("cores", 20_000));
    }

    private static Sample oneRequest(OfThread... threads) {
        Histogram latencyMicros = new Histogram(1);
        latencyMicros.recordValue(1);
        ProcessorTime time = new ProcessorTime(0, Stream.of(threads)
                .collect(Collectors.toMap(OfThread::toString, Function.identity())));
        return new Sample(new Tally(latencyMicros, 0, 1), time, time, new Memory(0, 0));
    }
}

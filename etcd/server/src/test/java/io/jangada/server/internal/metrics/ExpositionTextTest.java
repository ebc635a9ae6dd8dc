// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the text format of metrics. The expected lines are those of etcd 3.7.1. */
class ExpositionTextTest {
    @Test
    void numbersAndNamesHaveTheFormatOfEtcd() {
        assertThat(ExpositionText.of("""
                # HELP etcd_server_health_success_total Answers of /health.
                # TYPE etcd_server_health_success_total counter
                etcd_server_health_success_total 3.0
                a_bucket{type="x y",le="10.0"} 1000000
                a_bucket{type="x y",le="+Inf"} 1000000
                a_sum 0.0
                b{le="1048576.0"} 1.5E-5
                c_total 1.206901819E9
                """)).isEqualTo("""
                # HELP etcd_server_health_success Answers of /health.
                # TYPE etcd_server_health_success counter
                etcd_server_health_success 3
                a_bucket{type="x y",le="10"} 1000000
                a_bucket{type="x y",le="+Inf"} 1000000
                a_sum 0
                b{le="1.048576e+06"} 1.5e-05
                c_total 1.206901819e+09
                """);
    }

    @Test
    void numbersArePlainBelowAMillion() {
        assertThat(ExpositionText.number("524288.0")).isEqualTo("524288");
        assertThat(ExpositionText.number("1.0E-4")).isEqualTo("0.0001");
        assertThat(ExpositionText.number("-2.5")).isEqualTo("-2.5");
        assertThat(ExpositionText.number("1.0E20")).isEqualTo("1e+20");
        assertThat(ExpositionText.number("NaN")).isEqualTo("NaN");
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadPlanTest {

    private final Properties properties = new Properties();

    @Test
    void quietMachineGetsDefaultFlags() throws Exception {
        properties.setProperty("jangada.load.machine", "quiet");
        properties.setProperty("jangada.load.time", "5m");

        assertThat(Plan.of(properties).flags()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"time, soon", "memoryMib, 2g", "memoryMib, 191", "cpuPercent, -1", "machine, idle"})
    void wrongSettingIsNamed(String name, String value) {
        properties.setProperty("jangada.load." + name, value);

        assertThatThrownBy(() -> Plan.of(properties)).hasMessageContainingAll(name, value);
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;

class LoggerNamesTest {

    /** Each log line shows its logger, so a class that moves must keep the name. */
    @ParameterizedTest
    @CsvSource({
        "directory.DataDirectory, EtcdServer",
        "directory.DirectoryMove, DirectoryMove",
        "directory.Quarantine,    Quarantine",
        "duties.AutoCompactor,    AutoCompactor",
        "lifecycle.Ending,        EtcdServer",
        "lifecycle.RequestLoop,   RequestLoop",
        "ports.ClientPorts,       ClientPorts",
        "ports.Listening,         Listening"})
    void loggerHasItsReleasedName(String type, String released) throws Exception {
        Field logger = Class.forName("io.jangada.server.internal." + type)
                .getDeclaredField("LOGGER");
        logger.setAccessible(true);

        assertThat(((Logger) logger.get(null)).getName())
                .isEqualTo("io.jangada.server." + released);
    }
}

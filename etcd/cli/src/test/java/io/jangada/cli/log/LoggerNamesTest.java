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
        "lifecycle.Ending,                  EtcdServer",
        "lifecycle.RequestLoop,             RequestLoop",
        "lifecycle.directory.DataDirectory, EtcdServer",
        "lifecycle.directory.DirectoryMove, DirectoryMove",
        "lifecycle.directory.Quarantine,    Quarantine",
        "lifecycle.ports.ClientPorts,       ClientPorts",
        "lifecycle.ports.Listening,         Listening",
        "services.duties.AutoCompactor,     AutoCompactor",
        "services.duties.QuotaGrace,        internal.duties.QuotaGrace",
        "services.health.Checkup,           internal.health.Checkup",
        "services.health.PeerTrials,        internal.health.PeerTrials",
        "services.health.Stored,            internal.health.Stored",
        "services.space.SpaceService,       internal.space.SpaceService",
        "services.writes.RequestAdmission,  internal.admission.RequestAdmission",
        "shared.text.ScriptMessages,        internal.ScriptMessages"})
    void loggerHasItsReleasedName(String type, String released) throws Exception {
        Field logger = Class.forName("io.jangada.server.internal." + type)
                .getDeclaredField("LOGGER");
        logger.setAccessible(true);

        assertThat(((Logger) logger.get(null)).getName())
                .isEqualTo("io.jangada.server." + released);
    }
}

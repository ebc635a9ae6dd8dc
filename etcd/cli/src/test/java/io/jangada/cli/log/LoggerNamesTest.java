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
        "admission.internal.AdmittedCall,            internal.admission.AdmittedCall",
        "internal.services.duties.AutoCompactor,     AutoCompactor",
        "internal.services.duties.QuotaGrace,        internal.duties.QuotaGrace",
        "internal.services.health.Checkup,           internal.health.Checkup",
        "internal.services.health.PeerTrials,        internal.health.PeerTrials",
        "internal.services.health.Stored,            internal.health.Stored",
        "internal.services.space.SpaceService,       internal.space.SpaceService",
        "internal.services.writes.RequestAdmission,  internal.admission.RequestAdmission",
        "internal.shared.text.ScriptMessages,        internal.ScriptMessages",
        "lifecycle.internal.Ending,                  EtcdServer",
        "lifecycle.internal.RequestLoop,             RequestLoop",
        "lifecycle.internal.directory.DataDirectory, EtcdServer",
        "lifecycle.internal.directory.DirectoryMove, DirectoryMove",
        "lifecycle.internal.directory.Quarantine,    Quarantine",
        "lifecycle.internal.ports.ClientPorts,       ClientPorts",
        "lifecycle.internal.ports.Listening,         Listening"})
    void loggerHasItsReleasedName(String type, String released) throws Exception {
        Field logger = Class.forName("io.jangada.server." + type)
                .getDeclaredField("LOGGER");
        logger.setAccessible(true);

        assertThat(((Logger) logger.get(null)).getName())
                .isEqualTo("io.jangada.server." + released);
    }
}

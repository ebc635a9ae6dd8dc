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
        "admission.internal.AdmittedCall,                internal.admission.AdmittedCall",
        "internal.text.ScriptMessages,                   internal.ScriptMessages",
        "lifecycle.internal.Ending,                      EtcdServer",
        "lifecycle.internal.RequestLoop,                 RequestLoop",
        "lifecycle.internal.directory.DataDirectory,     EtcdServer",
        "lifecycle.internal.directory.DirectoryMove,     DirectoryMove",
        "lifecycle.internal.directory.Quarantine,        Quarantine",
        "lifecycle.internal.ports.ClientPorts,           ClientPorts",
        "lifecycle.internal.ports.Listening,             Listening",
        "services.internal.Unexpected,                   grpc.Unexpected",
        "services.internal.duties.AutoCompactor,         AutoCompactor",
        "services.internal.duties.QuotaGrace,            internal.duties.QuotaGrace",
        "services.internal.health.Checkup,               internal.health.Checkup",
        "services.internal.health.PeerTrials,            internal.health.PeerTrials",
        "services.internal.health.Stored,                internal.health.Stored",
        "services.internal.space.SpaceService,           internal.space.SpaceService",
        "services.internal.writes.RequestAdmission,      internal.admission.RequestAdmission",
        "transport.internal.calls.Http2Call,             internal.transport.Http2Call",
        "transport.internal.calls.JsonParts,             internal.transport.JsonParts",
        "transport.internal.calls.ServedCall,            internal.transport.ServedCall",
        "transport.internal.connections.StalledClients,  http.StalledClients",
        "transport.internal.connections.StalledRequests, http.StalledRequests",
        "transport.internal.connections.TlsOpening,      http.TlsOpening",
        "transport.internal.endpoints.ChecksEndpoint,    http.ChecksEndpoint",
        "transport.internal.endpoints.MetricsEndpoint,   http.MetricsEndpoint"})
    void loggerHasItsReleasedName(String type, String released) throws Exception {
        assertThat(loggerName("io.jangada.server." + type))
                .isEqualTo("io.jangada.server." + released);
    }

    @ParameterizedTest
    @CsvSource({
        "cli.internal.server.ServerCommand, cli.ServerCommand",
        "cli.internal.server.SizesLine,     cli.SizesLine",
        "cli.internal.server.SystemdNotice, cli.SystemdNotice",
        "cli.internal.train.TrainLoad,      cli.TrainLoad",
        "raftnode.log.GroupLoader,          raftnode.log.GroupRecovery",
        "raftnode.repair.LossScope,         raftnode.recovery.LossScope",
        "raftnode.repair.MemberFile,        raftnode.recovery.MemberFile",
        "raftnode.repair.PeerLogsFile,      raftnode.recovery.PeerLogsFile",
        "raftnode.repair.Rejoin,            raftnode.recovery.Rejoin",
        "raftnode.repair.VotingRight,       raftnode.recovery.VotingRight"})
    void loggerOutsideTheServerHasItsReleasedName(String type, String released) throws Exception {
        assertThat(loggerName("io.jangada." + type)).isEqualTo("io.jangada." + released);
    }

    private static String loggerName(String type) throws ReflectiveOperationException {
        Field field = Class.forName(type).getDeclaredField("LOGGER");
        field.setAccessible(true);
        Object logger = field.get(null);
        return logger instanceof Logger slf4j
                ? slf4j.getName()
                : ((System.Logger) logger).getName();
    }
}

// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;

/**
 * Prevents Logback from searching all libraries for a configuration file, which would delay the start; {@link Logging} configures it
 * instead. Logback loads this class as a service.
 */
public final class NoConfigurationFiles extends ContextAwareBase implements Configurator {
    /** Created by Logback. */
    public NoConfigurationFiles() {}

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        // Otherwise, Logback would load its own printer for internal errors, which loads all time zones.
        context.getStatusManager().add(new NopStatusListener());
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}

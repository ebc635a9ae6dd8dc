// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import io.jangada.cli.client.FlagVariables;
import io.jangada.cli.internal.undo.UndoCommand;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The value of a flag that is not on the command line. It comes from JANGADA_NAME, then from ETCD_NAME as in etcd, then from the flag's
 * default. etcdctl's global flags use ETCDCTL_NAME instead, and the flags of its single commands have no variables. Nor have the
 * flags that decide what {@code undo} writes.
 */
public final class EnvironmentDefaults implements IDefaultValueProvider {
    private final Map<String, String> environment;

    public EnvironmentDefaults(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option) || !option.longestName().startsWith("--")
                || option.usageHelp() || option.versionHelp()) {
            return null;
        }
        var variables = new FlagVariables(environment, prefixes(option));
        return (option.typeInfo().isBoolean()
                ? variables.bool(option.longestName())
                : variables.text(option.longestName())).orElse(null);
    }

    private static List<String> prefixes(OptionSpec option) {
        if (Etcdctl.isGlobal(option)) {
            return FlagVariables.GLOBAL_PREFIXES;
        }
        boolean isOfUndo = option.userObject() instanceof Field field
                && field.getDeclaringClass() == UndoCommand.class;
        return isOfUndo || Etcdctl.has(option.command()) ? List.of() : List.of("JANGADA_", "ETCD_");
    }
}

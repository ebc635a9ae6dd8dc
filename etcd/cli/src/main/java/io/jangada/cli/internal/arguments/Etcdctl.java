// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.command.GetCommand;
import java.lang.reflect.Field;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Tells etcdctl's commands and flags from Jangada's own. */
public final class Etcdctl {
    private Etcdctl() {}

    /** Whether etcdctl has this command or group of commands. */
    public static boolean has(CommandSpec command) {
        Object one = command.userObject();
        return one != null
                && one.getClass().getPackage().equals(GetCommand.class.getPackage());
    }

    /** Whether this is a global flag of etcdctl. */
    public static boolean isGlobal(OptionSpec option) {
        return option.userObject() instanceof Field field && field.getDeclaringClass()
                .getPackage().equals(ClientOptions.class.getPackage());
    }
}

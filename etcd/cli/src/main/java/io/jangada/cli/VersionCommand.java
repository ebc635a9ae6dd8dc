// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.internal.server.VersionLines;
import io.jangada.server.config.Versions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the versions, as the program of etcd with the same name does. */
@Command(name = "version", description = "Print the version.")
public final class VersionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        String program = spec.root().name();
        if (Tool.etcds(program).isPresent()) {
            System.out.println(program + " version: " + Versions.ETCD);
            System.out.println("API version: " + Versions.API);
        } else {
            VersionLines.print();
        }
        return 0;
    }
}

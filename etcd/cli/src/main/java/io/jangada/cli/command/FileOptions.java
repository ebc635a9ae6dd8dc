// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Option;

/** The flags that all commands of etcdutl share. */
final class FileOptions {
    @Option(names = {"-w",
        "--write-out"}, paramLabel = "FORMAT", defaultValue = "simple", description = "Output format: simple,"
                + " json, fields or table (default: ${DEFAULT-VALUE}).")
    private String format = "simple";

    @Option(names = "--timeout", paramLabel = "DURATION", description = "Ignored: the command fails immediately if the files are in use.")
    private String unusedTimeout = "";

    String format() {
        return format;
    }
}

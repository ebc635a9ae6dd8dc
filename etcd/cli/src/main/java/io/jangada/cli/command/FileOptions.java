// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import picocli.CommandLine.Option;

/** The flags that all commands of etcdutl share. */
final class FileOptions {
    @Option(names = {"-w",
        "--write-out"}, paramLabel = "FORMAT", defaultValue = "simple", description = "simple, json, fields or table (default: ${DEFAULT-VALUE}).")
    private String format = "simple";

    @Option(names = "--timeout", paramLabel = "DURATION", description = "Has no effect: the command fails at once if another process uses the files.")
    private String unusedTimeout = "";

    String format() {
        return format;
    }
}
